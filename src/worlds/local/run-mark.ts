import { statSync } from 'node:fs';

export const RUN_MARK = 'MOMUS_RUN';

/**
 * Returns the value of `RUN_MARK`, which identifies a run's processes by their environment. It includes the PID
 * namespace, because runs in containers and user namespaces can have the same number, and root sees their processes
 * too.
 */
export function runMark(run: string): string {
  return `${run}@${statSync('/proc/self/ns/pid').ino}`;
}
