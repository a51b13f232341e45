import { inShellQuotes, printable } from '../text/in-quotes.ts';

/** An argument as a shell takes it for one word. */
export function quoted(argument: string): string {
  if (process.platform === 'win32') return quotedForWindows(argument);
  // zsh takes =name for the path of a program.
  if (/^(?!=)[\w.:=+,/-]+$/.test(argument)) return argument;
  // What can't be shown is written as bash and zsh read it: $'\n'.
  if (printable(argument) !== argument) return `$'${printable(argument.replace(/[\\']/g, '\\$&'))}'`;
  return inShellQuotes(argument);
}

/** cmd.exe knows no single quotes, and PowerShell reads a comma as a list. */
export function quotedForWindows(argument: string): string {
  return /^[\w.:=+/\\-]+$/.test(argument) ? argument : `"${printable(argument).replaceAll('"', '""')}"`;
}
