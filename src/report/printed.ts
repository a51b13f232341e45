import { stripVTControlCharacters } from 'node:util';
import { PROJECT } from '../core/runtime/path-view.ts';
import type { ProgramOutput } from '../core/spec/outcome.ts';
import { counted } from '../core/text/counts.ts';
import { SECOND } from '../core/world/nanos.ts';
import { table } from './layout.ts';
import type { Style } from './style.ts';

/** Formats at most `maxLines` lines of program output, with time and host. `howToSeeRest` says how to see the remaining lines. */
export function printedText(
  { lines, more }: ProgramOutput,
  maxLines: number,
  howToSeeRest: string,
  { paint }: Pick<Style, 'paint'>,
): string {
  const rows = lines
    .slice(0, maxLines)
    .map(({ host, at, text }) => [
      paint.dim((at / SECOND).toFixed(3)),
      paint.dim(host),
      withSourcePaths(stripVTControlCharacters(text)),
    ]);
  const omitted = more + lines.length - rows.length;
  const footer =
    omitted === 0 ? '' : `\n  ${paint.dim(`and ${counted(omitted, 'more line')}: ${howToSeeRest}`)}`;
  return `${table(rows, '  ')}${footer}`;
}

/** A source location in the project, as in a stack trace of Node.js or Python. */
const LOCATION = new RegExp(`(?:file://)?${PROJECT}/(?=[^\\s:"]+(?::\\d+|", line \\d+))`, 'g');

/** Makes the source locations in a program's output relative to the project, so that editors can open them. */
export function withSourcePaths(text: string): string {
  return text.replace(LOCATION, '');
}
