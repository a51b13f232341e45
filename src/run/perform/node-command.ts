import { fileURLToPath } from 'node:url';

const PROGRAM = new URL('./run-node.js', import.meta.url);

/** The command that runs one actor as a real process. The caller appends the task as the last argument. */
export function nodeCommand(): [program: string, ...args: string[]] {
  return [process.execPath, fileURLToPath(PROGRAM)];
}
