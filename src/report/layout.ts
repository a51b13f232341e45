import { printable } from '../../histories/text/printable.ts';
import { harmlessLine } from './harmless.ts';
import { widthOf } from './text-width.ts';

export { widthOf };

/** The maximum width of a name, in columns. */
const LONGEST_NAME = 200;
/** Names up to this width take part in column alignment. */
const NAME_COLUMN = 60;

/** Sanitizes an untrusted name (of a test, checker or anomaly): one line, no control characters, limited length. */
export function nameText(name: string): string {
  return cut(name, LONGEST_NAME);
}

/** A name with spaces after it, up to `column`. */
export function padded(name: string, column: number): string {
  const text = nameText(name);
  return text + ' '.repeat(Math.max(0, column - widthOf(text)));
}

/**
 * The column at which text beside these names begins. Names that are much longer than most don't count, and stick
 * out.
 */
export function columnAfter(names: readonly string[]): number {
  const widths = names.map((name) => widthOf(nameText(name)));
  return Math.max(0, ...widths.filter((width) => width <= NAME_COLUMN));
}

/** Text broken at spaces into lines of at most `width` columns, each indented; a word that is longer stands alone. */
export function wrap(text: string, width: number, indent = ''): string {
  const lines: string[] = [];
  for (const paragraph of text.split('\n')) {
    let line = '';
    let columns = indent.length;
    for (const word of paragraph.split(' ')) {
      const more = widthOf(word);
      if (line !== '' && columns + 1 + more > width) {
        lines.push(line);
        line = word;
        columns = indent.length + more;
      } else {
        columns += line === '' ? more : 1 + more;
        line = line === '' ? word : `${line} ${word}`;
      }
    }
    lines.push(line);
  }
  return lines.map((line) => `${indent}${line}`.trimEnd()).join('\n');
}

/** Rows with their columns aligned to the left, two spaces apart; a row is one line, whatever its cells hold. */
export function table(cells: readonly (readonly string[])[], indent = ''): string {
  const rows = cells.map((row) => row.map(harmlessLine));
  const widths: number[] = [];
  for (const row of rows)
    for (const [i, cell] of row.entries()) widths[i] = Math.max(widths[i] ?? 0, widthOf(cell));
  const line = (row: readonly string[]) =>
    row.map((cell, i) => cell + ' '.repeat(widths[i]! - widthOf(cell))).join('  ');
  return rows.map((row) => `${indent}${line(row)}`.trimEnd()).join('\n');
}

/** A table whose last column is truncated so that each line fits `width`. The cells must not contain colours. */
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

/** Cuts two texts to `width` columns each, around their first difference. */
export function cutToDifference(one: string, other: string, width: number): [one: string, other: string] {
  const [a, b] = [printable(one), printable(other)];
  const end = Math.min(a.length, b.length);
  let same = 0;
  while (same < end && a[same] === b[same]) same++;
  const from = same < width - CONTEXT ? 0 : same - CONTEXT;
  const shown = (text: string) => cut(from === 0 ? text : `...${text.slice(from)}`, width);
  return [shown(a), shown(b)];
}

const ELLIPSIS = '...';
/** How many columns to keep at the end of a sentence, which usually says what happened and when. */
const END = 120;

/** Puts a sentence on one line. If long names make it wider than `width`, the middle is omitted. */
export function cutMiddle(sentence: string, width: number): string {
  if (sentence.length <= width) return printable(sentence);
  // A lone low surrogate would be shown as an escape.
  const end = sentence.slice(-END).replace(/^[\udc00-\udfff]/, '');
  return `${cut(sentence, width - END)} ${printable(end)}`;
}

/** Splits text into grapheme clusters. */
let characters: Intl.Segmenter | undefined;
/** The most code units to consider per column, since a letter may have any number of combining marks. */
const UNITS_IN_A_COLUMN = 16;

/** Puts text on one line and truncates it to `width` columns. It must not contain colours. */
export function cut(given: string, width: number): string {
  // No code unit takes more than two columns.
  if (given.length * 2 <= width) return printable(given);
  const room = Math.max(0, Math.floor(width));
  const units = room * UNITS_IN_A_COLUMN;
  const text = printable(given.slice(0, units));
  const isWhole = given.length <= units;
  if (isWhole && widthOf(text) <= room) return text;
  let end = 0;
  let columns = 0;
  characters ??= new Intl.Segmenter();
  for (const { segment } of characters.segment(text)) {
    columns += widthOf(segment);
    if (columns > room - ELLIPSIS.length) break;
    end += segment.length;
  }
  return text.slice(0, end) + ELLIPSIS;
}
