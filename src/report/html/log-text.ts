import { withoutColours } from '../../../histories/text/printable.ts';
import { counted } from '../../core/text/counts.ts';

/** The maximum number of characters of a log line in a page. */
const MAX_LINE_LENGTH = 10_000;

/** Converts a program's output to plain lines: without colours, tabs, carriage returns and trailing blanks. */
export function plainLogText(output: string): string {
  return withoutColours(output)
    .trimEnd()
    .split(/\r\n?|\n/)
    .map((line) => shortened(line).replaceAll('\t', '  '))
    .join('\n');
}

function shortened(line: string): string {
  const excess = line.length - MAX_LINE_LENGTH;
  return excess <= 0 ? line : `${line.slice(0, MAX_LINE_LENGTH)}… (${counted(excess, 'more character')})`;
}

/** The number of lines in a text that are not blank, which are the lines that a page lists. */
export function countLines(text: string): number {
  return text.split('\n').filter((line) => line.trim() !== '').length;
}
