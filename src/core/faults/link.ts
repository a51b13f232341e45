import { drawLatency, type Latency } from './latency.ts';
import type { Rng } from './random.ts';

/** How a cut link treats a packet: it drops the packet silently, or sends a reset so that both ends notice. */
export type CutMode = 'drop' | 'reset';

/** The treatment of packets on one directed link. Plain data, which the worlds apply. */
export interface LinkPolicy {
  readonly latency: Latency;
  /** Probability that a packet is lost. */
  readonly loss: number;
  /** Probability that a packet arrives twice. */
  readonly duplicate: number;
  /** Probability that a packet is held back and may be overtaken by later ones. */
  readonly reorder: number;
  /** Probability that one bit of a packet of bytes is flipped. */
  readonly corrupt: number;
  /** Bytes per second; 0 means no limit. */
  readonly bandwidth: number;
  readonly cut: CutMode | 'none';
}

/** A quiet local network: 0.2 ms and a short tail. */
export const HEALTHY_LINK: LinkPolicy = {
  latency: { base: 200_000, tail: 300_000 },
  loss: 0,
  duplicate: 0,
  reorder: 0,
  corrupt: 0,
  bandwidth: 0,
  cut: 'none',
};

/** The policy for a real link, which already has latency. Faults add to that latency. */
export const BARE_LINK: LinkPolicy = { ...HEALTHY_LINK, latency: { base: 0, tail: 0 } };

/** Extra delay of a reordered packet: exponentially distributed, with a mean of 5 ms. */
const REORDER_TAIL: Latency = { base: 0, tail: 5_000_000 };

/** The state that a link keeps between packets. Times are in ns. */
export interface LinkState {
  /** Arrival time of the latest in-order packet. Later packets do not overtake it. */
  lastArrival: number;
  /** The time at which a bandwidth-limited link is free again. */
  busyUntil: number;
}

/** The arrival time of a lost packet. */
export const LOST = -1;

/**
 * Returns the arrival time (ns) of a packet sent at `now`, or `LOST`. Packets stay in order, as in TCP and most LANs,
 * except for those chosen for reordering. `bytes` matters only under a bandwidth limit.
 */
export function arrival(policy: LinkPolicy, state: LinkState, now: number, bytes: number, rng: Rng): number {
  if (policy.cut !== 'none') return LOST;
  if (policy.loss > 0 && rng.float() < policy.loss) return LOST;
  let departure = now;
  if (policy.bandwidth > 0) {
    departure = Math.max(now, state.busyUntil) + Math.round((bytes * 1e9) / policy.bandwidth);
    state.busyUntil = departure;
  }
  const at = departure + drawLatency(policy.latency, rng);
  if (policy.reorder > 0 && rng.float() < policy.reorder) return at + drawLatency(REORDER_TAIL, rng);
  state.lastArrival = Math.max(at, state.lastArrival);
  return state.lastArrival;
}

/** Clears a link's backlog when its shaping is removed at `now`. Returns the time (ns) by which the delayed packets must arrive. */
export function release(policy: LinkPolicy, state: LinkState, now: number): number {
  const by = now + policy.latency.base;
  state.lastArrival = Math.min(state.lastArrival, by);
  state.busyUntil = Math.min(state.busyUntil, now);
  return by;
}

/** Returns the arrival time (ns) of a duplicate of a packet sent at `now`, or `LOST` if there is no duplicate. */
export function secondArrival(policy: LinkPolicy, now: number, rng: Rng): number {
  if (policy.cut !== 'none' || policy.duplicate === 0 || rng.float() >= policy.duplicate) return LOST;
  return now + drawLatency(policy.latency, rng) + drawLatency(REORDER_TAIL, rng);
}

/** With probability `policy.corrupt`, returns a copy of the packet with one bit flipped. Otherwise returns the packet. */
export function corrupted(policy: LinkPolicy, bytes: Uint8Array, rng: Rng): Uint8Array {
  if (policy.corrupt === 0 || bytes.length === 0 || rng.float() >= policy.corrupt) return bytes;
  const bit = rng.int(bytes.length * 8);
  const copy = bytes.slice();
  copy[bit >> 3]! ^= 1 << (bit & 7);
  return copy;
}
