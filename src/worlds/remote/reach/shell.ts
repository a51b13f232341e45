import { inShellQuotes } from '../../../core/text/in-quotes.ts';

/** A local program with its arguments. */
export type Command = readonly [program: string, ...args: string[]];

/** Quotes a string as one shell word, if needed. */
export function quoted(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : inShellQuotes(text);
}

/** Formats a command as a line of a shell script. */
export function lineOf(command: readonly string[]): string {
  return command.map(quoted).join(' ');
}

/** Returns a shell command that prints a reason and exits with an error. */
export function fail(why: string): string {
  return `{ echo ${quoted(why)}; exit 1; }`;
}
