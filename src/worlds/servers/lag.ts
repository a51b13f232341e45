import type { Nanos } from '../../core/world/nanos.ts';
import { every } from './every.ts';

/** Interval at which the controller checks its own delay. */
const CHECK_INTERVAL_MS = 50;
/** A delay longer than this is reported as a stall. */
const STALL_THRESHOLD_MS = 100;

/** Reports each stall of this thread, so that it is not mistaken for unresponsiveness of the system. */
export function watchLag(
  now: () => Nanos,
  report: (stall: { from: Nanos; lasted: Nanos }) => void,
): () => void {
  let last = now();
  return every(CHECK_INTERVAL_MS, () => {
    const time = now();
    const lasted = time - last - CHECK_INTERVAL_MS * 1e6;
    if (lasted > STALL_THRESHOLD_MS * 1e6) report({ from: last, lasted });
    last = time;
  });
}
