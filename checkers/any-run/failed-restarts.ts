import type { History } from '../../histories/history.ts';
import { changesStoredData } from '../../histories/maintenance-events.ts';
import { INVOKE, NEMESIS, OK } from '../../histories/op.ts';
import { destroys } from '../../src/core/faults/kinds.ts';

/** The crashes with one cause, as indices of their events. */
interface Crashes {
  readonly events: readonly number[];
}

/** The longest time from a crash to the failure of the next start, in ns. */
const MAX_GAP = 30e9;

/**
 * Returns the crashes after which a node could not restart, if that explains every one of `later`. A restart has failed if the node
 * crashed again before it served a request or suffered another fault. A single such crash may be a second bug in a request handler.
 */
export function crashBeforeRestarts<Group extends Crashes>(
  later: Group,
  all: readonly Group[],
  history: History,
): Group | undefined {
  if (later.events.length < 2) return undefined;
  const origins = new Set<Group>();
  for (const event of later.events) {
    const previous = unrecoveredCrash(event, all, history);
    if (previous === undefined) return undefined;
    if (previous !== later) origins.add(previous);
  }
  const [origin, ...others] = origins;
  // A node whose first crash recurs has been running again.
  const recurs = origin?.events.some((event) => unrecoveredCrash(event, all, history) === later);
  return others.length > 0 || recurs ? undefined : origin;
}

/** The node's previous crash, if the node has neither served a request nor suffered a fault between that crash and this event. While it is down, only faults that change its files count. */
function unrecoveredCrash<Group extends Crashes>(
  event: number,
  all: readonly Group[],
  history: History,
): Group | undefined {
  const node = history.node(event);
  // While a node is down, its clients may reach other nodes, so only requests since its restart count.
  let restart = -1;
  let lastServed = -1;
  for (let i = event - 1; i >= 0 && history.time[event]! - history.time[i]! <= MAX_GAP; i--) {
    const f = history.fName(i);
    if (history.process[i] === NEMESIS && history.type[i] === INVOKE) {
      const isHit = (history.value(i) as { readonly node?: string } | null)?.node === node;
      if (isHit && f === 'process/start') restart = i;
      else if (isHit && (restart < 0 || destroys(f, 'data') || destroys(f, 'unsynced'))) return undefined;
    }
    if (history.node(i) !== node) continue;
    if (history.process[i] === NEMESIS && changesStoredData(history.op(i))) return undefined;
    if (history.type[i] === OK) lastServed = Math.max(lastServed, history.pair[i]!);
    if (f === 'process/restart') restart = i;
    const group = all.find(({ events }) => events.includes(i));
    if (group !== undefined) return lastServed > Math.max(i, restart) ? undefined : group;
  }
  return undefined;
}
