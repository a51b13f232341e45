import type { History } from '../../histories/history.ts';
import { MAINTENANCE_DONE, MAINTENANCE_FAILED } from '../../histories/maintenance-events.ts';
import { NEMESIS } from '../../histories/op.ts';

const NO_RETRY = 'no maintenance operation succeeded after a disk error, so no retry was tested';

/** The fields that this module reads from the value of a fault or an observation. */
interface Subject {
  readonly operation?: string;
  readonly node?: string;
}

/**
 * Returns the maintenance coverage goals, keyed by the message to show if no run reaches them. Faults make
 * many operations fail, so a miss in a single run is not reported. `retries` adds the goal that a retry
 * succeeded.
 */
export function maintenanceReached(history: History, retries: boolean): Record<string, boolean> {
  const reached: Record<string, boolean> = retries ? { [NO_RETRY]: false } : {};
  const failingDisks = new Set<unknown>();
  const failed = new Set<string>();
  for (let i = 0; i < history.length; i++) {
    if (history.process[i] !== NEMESIS) continue;
    const { f, type, value, node: observed } = history.op(i);
    const { operation, node = observed } = (value ?? {}) as Subject;
    if (f === 'disk/eio' && type === 'invoke') failingDisks.add(node);
    if (f === 'disk/heal' && type === 'invoke') failingDisks.delete(node);
    if (operation === undefined) continue;
    reached[neverSucceeded(operation)] ||= f === MAINTENANCE_DONE;
    const task = `${node} ${operation}`;
    if (f === MAINTENANCE_FAILED && failingDisks.has(node)) failed.add(task);
    if (f === MAINTENANCE_DONE && retries && failed.has(task)) reached[NO_RETRY] = true;
  }
  return reached;
}

function neverSucceeded(operation: string): string {
  return `the maintenance operation "${operation}" never succeeded; its errors are in the history`;
}
