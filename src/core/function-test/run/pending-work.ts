import { list } from '../../../../checkers/history/describe.ts';
import type { Ledger } from '../../ledger/ledger.ts';
import { formatDuration, MILLISECOND, type Nanos, SECOND } from '../../world/nanos.ts';
import { isSimulated } from '../../world/world.ts';
import type { Hosts } from './hosts.ts';

/** Grace period for work that is still pending when a test returns. */
const VIRTUAL_GRACE: Nanos = 10 * SECOND;
const REAL_GRACE: Nanos = 3 * SECOND;

const POLL_INTERVAL: Nanos = 50 * MILLISECOND;

/**
 * Waits for the work that a test left pending, so that its assertions still run, and reports that work in the ledger.
 * Stops waiting once `isDecided` reports that the run has failed.
 */
export function awaitPendingWork(hosts: Hosts, ledger: Ledger, isDecided: () => boolean): Promise<void> {
  const atReturn = hosts.pendingWork();
  const grace = isSimulated(hosts.asWorld().kind) ? VIRTUAL_GRACE : REAL_GRACE;
  const began = hosts.now();
  const report = (pending: readonly string[]): void => {
    // Do not report work that finished at once: Node itself needs a moment to close connections and files.
    if (pending.length === 0 && hosts.now() < began + 2 * POLL_INTERVAL) return;
    const returned = `the test returned with pending work (${list(pending.length === 0 ? atReturn : pending)})`;
    if (pending.length === 0) ledger.addNote(`${returned}, which then finished`);
    else ledger.addPendingWork(`${returned} that had not finished ${formatDuration(grace)} later`);
  };
  return new Promise((resolve) => {
    const poll = (): void => {
      const pending = hosts.pendingWork();
      if (!isDecided() && pending.length > 0 && hosts.now() < began + grace) {
        hosts.after(POLL_INTERVAL, poll);
        return;
      }
      if (!isDecided()) report(pending);
      resolve();
    };
    hosts.after(POLL_INTERVAL, poll);
  });
}
