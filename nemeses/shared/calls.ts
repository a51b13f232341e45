import type { Aim, CallFault } from '../../src/core/faults/aim.ts';
import type { Link, NodeId } from '../../src/core/faults/fault.ts';
import { type Nanos, SECOND } from '../../src/core/world/nanos.ts';
import type { RandomStream } from '../../src/core/world/random.ts';

/** Lets a nemesis aim at the calls that services make to other hosts. */
export interface Calls {
  /** The hosts that a node has called in the last `within` ns. */
  peersOf(node: NodeId, within: Nanos): readonly NodeId[];
  /** A separate stream, so that the faults of nodes without calls do not depend on it. */
  readonly random: RandomStream;
}

/** How long a fault waits for its call. */
const CALL_TIMEOUT: Nanos = SECOND;

/** Only recent calls count. A long download or an idle subscription keeps all of its ordinary faults. */
const RECENT: Nanos = 2 * SECOND;

/** A request often makes several calls, so a fault skips some. These are the largest values of `nth`. */
const MAX_NTH = { call: 6, 'between-calls': 2 } as const;

/** Aims most crashes of a node that makes calls just before one of them, preferably where it turns from one host to another. */
export function aimBetweenCalls({ peersOf, random }: Calls, node: NodeId): Aim | undefined {
  const peers = peersOf(node, RECENT).length;
  if (peers === 0 || random.chance(1 / 4)) return undefined;
  return aimAt(peers > 1 && random.chance(2 / 3) ? 'between-calls' : 'call', random);
}

/** Narrows half of the faults of links that carry calls to one of `faults`, on a single call. */
export function aimAtOneCall(
  { peersOf, random }: Calls,
  links: readonly Link[],
  faults: readonly CallFault[],
): Aim | undefined {
  const hasCalls = links.some(([from, to]) => peersOf(from, RECENT).includes(to));
  return hasCalls && random.chance(1 / 2)
    ? { ...aimAt('call', random), only: random.pick(faults) }
    : undefined;
}

/** Aims a fault at one of the next calls. */
export function aimAt(on: keyof typeof MAX_NTH, random: RandomStream): Aim {
  return { on, nth: random.between(1, MAX_NTH[on]), within: CALL_TIMEOUT, optional: true };
}
