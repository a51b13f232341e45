import { statSync } from 'node:fs';

export const RUN_MARK = 'MOMUS_RUN';

/**
 * Marks every process of a run in its environment, wherever it may wander. Containers and ordinary users have runs of the same number,
 * whose processes root sees, too; so it also says in which namespace of processes the run began.
 */
export function runMark(run: string): string {
  return `${run}@${statSync('/proc/self/ns/pid').ino}`;
}
