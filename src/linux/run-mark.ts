import { statSync } from 'node:fs';

export const RUN_MARK = 'MOMUS_RUN';

/**
 * Marks every process of a run in its environment, wherever it may wander. Containers and ordinary users have runs of the same number,
 * whose processes root sees, too; so it also says in which namespace of processes the run began.
 */
export function runMark(run: string): string {
  return `${run}@${statSync('/proc/self/ns/pid').ino}`;
}

/** Distinguishes a program of a test, with all its processes, from the others of the run. */
export const PROGRAM_MARK = 'MOMUS_PROGRAM';

/** Names the file to which a program of a test writes its messages, a line of JSON each. Empty: they go to `MOMUS_OUTPUT`. */
export const MESSAGES_TO = 'MOMUS_TELLS_TO';
