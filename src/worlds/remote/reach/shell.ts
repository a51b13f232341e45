import { inShellQuotes } from '../../../core/text/in-quotes.ts';

/** A program of this machine with its arguments. */
export type Command = readonly [program: string, ...args: string[]];

/** A word of a shell script that stands for exactly this text. */
export function quoted(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : inShellQuotes(text);
}

/** A command as a line of a shell script. */
export function lineOf(command: readonly string[]): string {
  return command.map(quoted).join(' ');
}

/** A command that ends a script as failed, and says why. */
export function fail(why: string): string {
  return `{ echo ${quoted(why)}; exit 1; }`;
}
