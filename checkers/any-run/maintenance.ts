import type { History } from '../../histories/history.ts';
import { MAINTENANCE_DONE, MAINTENANCE_FAILED } from '../../histories/maintenance-events.ts';
import { NEMESIS } from '../../histories/op.ts';

const NO_RETRY = 'no maintenance operation failed and then succeeded, so no retry was tested';

/**
 * The goals that the maintenance of a run has reached, by the sentences that report a blind spot if no run does. Faults make many operations fail,
 * so a single run proves nothing. `retries`: the test asks for retries.
 */
export function maintenanceReached(history: History, retries: boolean): Record<string, boolean> {
  const reached: Record<string, boolean> = retries ? { [NO_RETRY]: false } : {};
  const failed = new Set<string>();
  for (let i = 0; i < history.length; i++) {
    const f = history.process[i] === NEMESIS ? history.fName(i) : '';
    if (f !== MAINTENANCE_DONE && f !== MAINTENANCE_FAILED) continue;
    const { operation } = history.value(i) as { readonly operation: string };
    const task = `${history.op(i).node} ${operation}`;
    const never = `the maintenance operation "${operation}" never succeeded; its ${MAINTENANCE_FAILED} events say why`;
    reached[never] ||= f === MAINTENANCE_DONE;
    if (f === MAINTENANCE_FAILED) failed.add(task);
    else if (retries && failed.has(task)) reached[NO_RETRY] = true;
  }
  return reached;
}
