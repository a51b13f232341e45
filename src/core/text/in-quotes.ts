import { printable } from '../../../histories/text/printable.ts';

export { printable };

const MAX_LENGTH = 80;

/** Formats a user's text for an error message: in quotes, on one line, and truncated if it is long. */
export function inQuotes(value: unknown): string {
  const text = String(value);
  return `"${printable(text.length <= MAX_LENGTH ? text : `${text.slice(0, MAX_LENGTH - 3)}...`)}"`;
}

/** Single-quotes a string, so that a POSIX shell reads it literally. */
export function inShellQuotes(text: string): string {
  return `'${text.replaceAll("'", `'\\''`)}'`;
}
