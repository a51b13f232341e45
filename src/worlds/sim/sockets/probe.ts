import { LOST } from '../../../core/faults/link.ts';
import type { End } from './end.ts';
import { BARE, type Wires } from './wires.ts';

/** Answer to a probe: an acknowledgement, a reset (`unknown`: the other end has no such connection), or none. */
export type Sign = 'alive' | 'unknown' | 'silent';

/** Sends a packet without data and returns the answer at once, since both ends are in one memory. */
export function probe(wires: Wires, from: End, to: End): Sign {
  const passes = (one: End, other: End) =>
    wires.faultless(one.host, other.host) || wires.carry(one.host, other.host, BARE) !== LOST;
  if (!passes(from, to) || !to.host.powered || !passes(to, from)) return 'silent';
  return to.known ? 'alive' : 'unknown';
}
