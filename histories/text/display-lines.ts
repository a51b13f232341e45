import { printable } from './printable.ts';

/** The target line width, in columns. */
const WIDTH = 90;
/** Strings up to this length are kept on one line. */
const MAX_INLINE_LENGTH = 100;
/** Entries up to this length, such as numbers, are packed several to a line. */
const MAX_PACKED_LENGTH = 12;

/** The beginning of an object that `util.inspect` has written, up to its bracket: `Map(2) `, `<ref *1> `, `[Shop: null prototype] `. */
const OBJECT = /^(?:<ref \*\d+> )?(?:[\w$.]+(?:\(\d+\))? |\[.*?\] )?[{[]/;
const CLOSING: Readonly<Record<string, string>> = { '{': '}', '[': ']', '(': ')' };

/**
 * Splits plain text, or the output of `util.inspect`, into lines for display. A long object gets one line per
 * entry, and a multi-line string in it is split at its line breaks. Control characters are escaped.
 */
export function displayLines(text: string): string[] {
  if (text.length <= MAX_INLINE_LENGTH && !/\n|\\n/.test(text)) return [printable(text)];
  const whole = text.trimEnd();
  const isObject = OBJECT.test(whole) && outermost(whole)?.[1] === whole.length - 1;
  return whole
    .split(/\r?\n/)
    .flatMap((line) => {
      const indent = /^ */.exec(line)![0];
      return isObject ? wrapEntry(line.slice(indent.length), indent) : [line];
    })
    .map(printable);
}

/** Wraps an entry, recursively, into as many lines as it needs. */
function wrapEntry(entry: string, indent: string): string[] {
  if (entry.length + indent.length <= WIDTH && !entry.includes('\\n')) return [indent + entry];
  const outer = outermost(entry);
  if (outer === undefined) return wrapString(entry, indent);
  const [from, to, commas] = outer;
  const starts = [from + 1, ...commas.map((comma) => comma + 1)];
  const inner = starts.map((start, i) => entry.slice(start, (commas[i] ?? to - 1) + 1).trim());
  const deeper = `${indent}  `;
  const lines = inner.every((item) => item.length <= MAX_PACKED_LENGTH)
    ? fillLines(inner, deeper)
    : inner.flatMap((item) => wrapEntry(item, deeper));
  return [indent + entry.slice(0, from + 1), ...lines, indent + entry.slice(to)];
}

/** Finds the first bracket outside strings, its closing bracket, and the commas between its entries. Returns undefined if there is none. */
function outermost(text: string): readonly [from: number, to: number, commas: readonly number[]] | undefined {
  const open: string[] = [];
  const commas: number[] = [];
  let from = -1;
  for (let i = 0; i < text.length; i++) {
    const character = text[i]!;
    if (`'"\``.includes(character)) {
      i = endOfString(text, i);
    } else if (CLOSING[character] !== undefined) {
      if (open.length === 0 && character === '(') continue;
      if (open.length === 0) from = i;
      open.push(CLOSING[character]);
    } else if (character === open.at(-1)) {
      open.pop();
      if (open.length === 0) return i === from + 1 ? undefined : [from, i, commas];
    } else if (character === ',' && open.length === 1) commas.push(i);
  }
  return undefined;
}

function endOfString(text: string, from: number): number {
  let i = from + 1;
  while (i < text.length && text[i] !== text[from]) i += text[i] === '\\' ? 2 : 1;
  return i;
}

/** Splits a string at its line breaks as Node does: `text: 'one\ntwo'` becomes `text: 'one\n' +` and `'two'`. */
function wrapString(entry: string, indent: string): string[] {
  const [closing = '', quote = '', after] = /(['"`])(,?)$/.exec(entry) ?? [];
  const before = entry.slice(0, entry.indexOf(quote));
  const inner = entry.slice(before.length + 1, -closing.length);
  const lines = inner.split(/(?<=(?<!\\)(?:\\\\)*\\n)(?=.)/);
  if (lines.length < 2) return [indent + entry];
  return lines.map((line, i) => {
    const end = i === lines.length - 1 ? after : ' +';
    return `${indent}${i === 0 ? before : '  '}${quote}${line}${quote}${end}`;
  });
}

/** Packs short entries into as few lines as possible. */
function fillLines(entries: readonly string[], indent: string): string[] {
  const lines: string[] = [];
  for (const entry of entries) {
    const longer = `${lines.at(-1)} ${entry}`;
    if (lines.length > 0 && longer.length <= WIDTH) lines[lines.length - 1] = longer;
    else lines.push(indent + entry);
  }
  return lines;
}
