import { printable } from '../../histories/text/printable.ts';
import { harmlessLine } from './harmless.ts';
import { widthOf } from './text-width.ts';

export { widthOf };

/** Columns that a name takes at most. */
const LONGEST_NAME = 200;
/** Columns that are left free beside short names, so that what follows them aligns. */
const NAME_COLUMN = 60;

/** A name from outside, of a test, a checker, a kind of anomaly: on one line, with nothing in it that is obeyed, and no longer than anybody reads. */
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

/** A table of lines that begin with a time, a place or a kind: the last column is cut so that each line fits `width`. It must hold no colours. */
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

/** Characters that stand before the first that differs, so that one sees what it belongs to. */
const CONTEXT = 30;

/** Two texts that differ, each cut to `width` columns around the first character in which they do. */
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
/** Columns that are kept of the end of a sentence, where it says what happened when. */
const END = 120;

/** A sentence on one line; of one that is longer than `width` columns, since names in it are, the middle is left out. */
export function cutMiddle(sentence: string, width: number): string {
  if (sentence.length <= width) return printable(sentence);
  // Half a character would be shown as its number.
  const end = sentence.slice(-END).replace(/^[\udc00-\udfff]/, '');
  return `${cut(sentence, width - END)} ${printable(end)}`;
}

/** Splits text into characters as readers count them, though one may consist of several code points. */
let characters: Intl.Segmenter | undefined;
/** Code units that a column has room for: a letter may have any number of accents. */
const UNITS_IN_A_COLUMN = 16;

/** Text on one line, cut to `width` columns; it must hold no colours. */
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
