import { printable } from '../../../histories/text/printable.ts';

export { printable };

const LONGEST = 80;

/** Formats a user's text for an error message: in quotes, on one line, and cut where it is long. */
export function inQuotes(written: unknown): string {
  const text = String(written);
  return `"${printable(text.length <= LONGEST ? text : `${text.slice(0, LONGEST - 3)}...`)}"`;
}

/** A text in quotes in which no shell finds anything but the text. */
export function inShellQuotes(text: string): string {
  return `'${text.replaceAll("'", `'\\''`)}'`;
}
