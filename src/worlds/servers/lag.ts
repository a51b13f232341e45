import type { Nanos } from '../../core/world/nanos.ts';
import { every } from './every.ts';

/** How often the controller checks its own delay, ms. */
const LAG_LOOK = 50;
/** A controller that is this late may have measured its own stall (ms). */
const LAG_LIMIT = 100;

/** Reports each time in which this very thread did nothing, so that it is not taken for the system's silence. */
export function watchLag(
  now: () => Nanos,
  report: (stall: { from: Nanos; lasted: Nanos }) => void,
): () => void {
  let last = now();
  return every(LAG_LOOK, () => {
    const time = now();
    const lasted = time - last - LAG_LOOK * 1e6;
    if (lasted > LAG_LIMIT * 1e6) report({ from: last, lasted });
    last = time;
  });
}
