import { inShellQuotes, printable } from '../text/in-quotes.ts';

/** Quotes an argument so that a shell reads it as one word. */
export function quoted(argument: string): string {
  if (process.platform === 'win32') return quotedForWindows(argument);
  // zsh expands a leading `=name` to the path of a program.
  if (/^(?!=)[\w.:=+,/-]+$/.test(argument)) return argument;
  // Unprintable characters use the ANSI-C quoting of bash and zsh: $'\n'.
  if (printable(argument) !== argument) return `$'${printable(argument.replace(/[\\']/g, '\\$&'))}'`;
  return inShellQuotes(argument);
}

/** Quotes for Windows, where cmd.exe has no single quotes and PowerShell reads a comma as a list separator. */
export function quotedForWindows(argument: string): string {
  return /^[\w.:=+/\\-]+$/.test(argument) ? argument : `"${printable(argument).replaceAll('"', '""')}"`;
}
