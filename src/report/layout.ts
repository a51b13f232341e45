import { printable } from '../../histories/text/printable.ts';
import { escapeLine } from './escape.ts';
import { widthOf } from './text-width.ts';

export { widthOf };

/** The maximum width of a name, in columns. */
const MAX_NAME_WIDTH = 200;
/** Names up to this width take part in column alignment. */
const NAME_COLUMN = 60;

/** Sanitizes an untrusted name (of a test, checker or anomaly): one line, no control characters, limited length. */
export function sanitizeName(name: string): string {
  return cut(name, MAX_NAME_WIDTH);
}

/** Pads a name with spaces up to `column`. */
export function padded(name: string, column: number): string {
  const text = sanitizeName(name);
  return text + ' '.repeat(Math.max(0, column - widthOf(text)));
}

/** The column at which text beside these names begins. Names wider than `NAME_COLUMN` are ignored, and overflow their column. */
export function columnAfter(names: readonly string[]): number {
  const widths = names.map((name) => widthOf(sanitizeName(name)));
  return Math.max(0, ...widths.filter((width) => width <= NAME_COLUMN));
}

/** Wraps text at spaces into indented lines of at most `width` columns. A word that is too long gets a line of its own. */
export function wrap(text: string, width: number, indent = ''): string {
  const lines: string[] = [];
  for (const paragraph of text.split('\n')) {
    let line = '';
    let columns = indent.length;
    for (const word of paragraph.split(' ')) {
      const wordWidth = widthOf(word);
      if (line !== '' && columns + 1 + wordWidth > width) {
        lines.push(line);
        line = word;
        columns = indent.length + wordWidth;
      } else {
        columns += line === '' ? wordWidth : 1 + wordWidth;
        line = line === '' ? word : `${line} ${word}`;
      }
    }
    lines.push(line);
  }
  return lines.map((line) => `${indent}${line}`.trimEnd()).join('\n');
}

/** Formats rows as left-aligned columns, two spaces apart. Control characters in cells are escaped, so each row stays on one line. */
export function table(cells: readonly (readonly string[])[], indent = ''): string {
  const rows = cells.map((row) => row.map(escapeLine));
  const widths: number[] = [];
  for (const row of rows)
    for (const [i, cell] of row.entries()) widths[i] = Math.max(widths[i] ?? 0, widthOf(cell));
  const line = (row: readonly string[]) =>
    row.map((cell, i) => cell + ' '.repeat(widths[i]! - widthOf(cell))).join('  ');
  return rows.map((row) => `${indent}${line(row)}`.trimEnd()).join('\n');
}

/** Formats a table and truncates its last column so that each line fits `width`. The cells must not contain colours. */
export function cutTable(
  rows: readonly (readonly [time: string, where: string, what: string])[],
  width: number,
  indent: string,
): string {
  const room =
    width - indent.length - Math.max(...rows.map(([time, where]) => widthOf(time) + widthOf(where))) - 4;
  return table(
    rows.map(([time, where, what]) => [time, where, cut(what, room)]),
    indent,
  );
}

/** How many characters to show before the first difference, for context. */
const CONTEXT = 30;

/** Truncates two strings to `width` columns each, keeping the part around their first difference. */
export function cutToDifference(first: string, second: string, width: number): [one: string, other: string] {
  const [a, b] = [printable(first), printable(second)];
  const end = Math.min(a.length, b.length);
  let commonLength = 0;
  while (commonLength < end && a[commonLength] === b[commonLength]) commonLength++;
  const from = commonLength < width - CONTEXT ? 0 : commonLength - CONTEXT;
  const shown = (text: string) => cut(from === 0 ? text : `...${text.slice(from)}`, width);
  return [shown(a), shown(b)];
}

const ELLIPSIS = '...';
/** How many columns to keep at the end of a sentence, which usually says what happened and when. */
const KEPT_SUFFIX = 120;

/** Puts a sentence on one line. If long names make it wider than `width`, the middle is omitted. */
export function cutMiddle(sentence: string, width: number): string {
  if (sentence.length <= width) return printable(sentence);
  // Drop a leading low surrogate, which would be shown as an escape.
  const end = sentence.slice(-KEPT_SUFFIX).replace(/^[\udc00-\udfff]/, '');
  return `${cut(sentence, width - KEPT_SUFFIX)} ${printable(end)}`;
}

/** Splits text into grapheme clusters. */
let segmenter: Intl.Segmenter | undefined;
/** The most code units to consider per column, since a letter may have any number of combining marks. */
const MAX_UNITS_PER_COLUMN = 16;

/** Puts text on one line and truncates it to `width` columns. It must not contain colours. */
export function cut(input: string, width: number): string {
  // Fast path: no code unit takes more than two columns, so the text certainly fits.
  if (input.length * 2 <= width) return printable(input);
  const room = Math.max(0, Math.floor(width));
  const units = room * MAX_UNITS_PER_COLUMN;
  const text = printable(input.slice(0, units));
  const isWhole = input.length <= units;
  if (isWhole && widthOf(text) <= room) return text;
  let end = 0;
  let columns = 0;
  segmenter ??= new Intl.Segmenter();
  for (const { segment } of segmenter.segment(text)) {
    columns += widthOf(segment);
    if (columns > room - ELLIPSIS.length) break;
    end += segment.length;
  }
  return text.slice(0, end) + ELLIPSIS;
}
