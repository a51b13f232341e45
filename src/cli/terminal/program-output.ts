import { escapeForOutput } from '../../report/escape.ts';

/** Prints a user program's output: unchanged to a file or pipe, and with control sequences escaped on a terminal. */
export function printOutput(name: 'stdout' | 'stderr', text: string): void {
  const stream = process[name];
  stream.write(stream.isTTY ? text.split('\t').map(escapeForOutput).join('\t') : text);
}
