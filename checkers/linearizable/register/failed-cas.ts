import type { Chains } from './chains.ts';
import { FAILED_CAS, type RegisterOperations } from './encode.ts';
import { WitnessOrder } from './witness.ts';
import type { Zones } from './zones.ts';

/**
 * A compare-and-set reported a mismatch, although the register held the expected value whenever it could have
 * taken effect.
 */
export interface Covered {
  readonly kind: 'covered';
  /** The offending operation, followed by any failed compare-and-sets that had to precede it. */
  readonly failed: readonly number[];
  /** An operation that completed before it began and shows the value as present, or -1 for the initial value. */
  readonly before: number;
  /**
   * An operation that began after it completed and shows the value as still present, or -1 if no write can
   * have replaced the value by then.
   */
  readonly after: number;
}

interface Placed {
  readonly op: number;
  /** Index in the witness order of the earliest cluster during which the operation can take effect. */
  readonly place: number;
  /** The earlier failed compare-and-set that determined `place`, if any. */
  readonly pushedBy: Placed | undefined;
  /** The entry with the highest place so far, including this one. */
  highest: Placed;
}

/**
 * Finds a linearization point for every failed compare-and-set. The zones must be consistent. Returns
 * `unsure` if some operation has none in the order tried, but might have one in another order.
 *
 * An operation that expected x needs an instant at which the value is not x. For a fixed order of clusters,
 * it is optimal to give each operation the lowest possible place, in completion order. Valid orders differ
 * only in the order of the chains, so the result holds for all orders if the operation lies inside a forward
 * zone that contains x.
 */
export function placeFailedCas(
  ops: RegisterOperations,
  chains: Chains,
  zones: Zones,
): Covered | 'unsure' | undefined {
  const failed = failedByCompletion(ops);
  if (failed.length === 0) return undefined;
  const order = new WitnessOrder(ops, chains, zones);
  const stuck = placeAll(ops, chains, order, failed);
  if (stuck === undefined) return undefined;
  const confined = failed.filter((op) => clusterAround(ops, chains, zones, op) >= 0);
  const sure = placeAll(ops, chains, order, confined);
  if (sure !== undefined) return covered(ops, chains, zones, sure);
  return neverReplaced(ops, chains, zones, stuck.op) ?? 'unsure';
}

/** Returns the first failed compare-and-set that does not fit the witness order. The zones must be consistent. */
export function firstStuck(ops: RegisterOperations, chains: Chains, zones: Zones): number | undefined {
  return placeAll(ops, chains, new WitnessOrder(ops, chains, zones), failedByCompletion(ops))?.op;
}

function failedByCompletion({ kind, ret }: RegisterOperations): number[] {
  const failed: number[] = [];
  for (let op = 0; op < kind.length; op++) if (kind[op] === FAILED_CAS) failed.push(op);
  return failed.sort((a, b) => ret[a]! - ret[b]!);
}

/** Places operations in this order; returns the first that doesn't fit. */
function placeAll(
  ops: RegisterOperations,
  chains: Chains,
  order: WitnessOrder,
  failed: readonly number[],
): Placed | undefined {
  const placed: Placed[] = [];
  for (const op of failed) {
    const next = lowest(ops, chains, order, op, placed);
    if (next.place > order.highest(op)) return next;
    placed.push(next);
  }
  return undefined;
}

function lowest(
  ops: RegisterOperations,
  chains: Chains,
  order: WitnessOrder,
  op: number,
  placed: readonly Placed[],
): Placed {
  let i = placed.length - 1;
  while (i >= 0 && ops.ret[placed[i]!.op]! > ops.call[op]!) i--;
  const bound = i >= 0 ? placed[i]!.highest : undefined;
  const least = order.lowest(op);
  const pushedBy = bound !== undefined && bound.place > least ? bound : undefined;
  let place = pushedBy?.place ?? least;
  while (place < chains.count && chains.value[order.clusters[place]!] === ops.value[op]) place++;
  const result = { op, place, pushedBy } as Placed;
  const highest = placed.at(-1)?.highest;
  result.highest = highest !== undefined && highest.place > place ? highest : result;
  return result;
}

/** The cluster of the expected value in the forward zone around `op`; -1 where there is none. */
function clusterAround(ops: RegisterOperations, chains: Chains, zones: Zones, op: number): number {
  const head = zones.forwardBefore(ops.call[op]!);
  if (head < 0 || zones.s(ops, head) < ops.ret[op]!) return -1;
  const value = ops.value[op]!;
  // An unobserved value may have many writers, and is always the last of its chain.
  const tail = zones.tail[head]!;
  if (chains.value[tail] === value) return tail;
  const cluster = chains.ofValue[value]!;
  return cluster >= 0 && zones.head[cluster] === head ? cluster : -1;
}

function covered(ops: RegisterOperations, chains: Chains, zones: Zones, last: Placed): Covered {
  const failed: number[] = [];
  for (let p: Placed | undefined = last; p !== undefined; p = p.pushedBy) failed.push(p.op);
  const cluster = clusterAround(ops, chains, zones, last.op);
  const before = cluster === 0 ? -1 : zones.firstFrom[cluster]!;
  return { kind: 'covered', failed, before, after: zones.lastTo[cluster]! };
}

/** Reports a violation if the expected value was present before `op` and no write can have replaced it in time. */
function neverReplaced(
  ops: RegisterOperations,
  chains: Chains,
  zones: Zones,
  op: number,
): Covered | undefined {
  const cluster = chains.ofValue[ops.value[op]!]!;
  if (cluster < 0 || chains.next[cluster]! >= 0 || chains.firstLeftOut < ops.ret[op]!) return undefined;
  const head = zones.head[cluster]!;
  const first = zones.firstFrom[cluster]!;
  if (cluster !== 0 && ops.ret[first]! > ops.call[op]!) return undefined;
  for (let other = 0; other < chains.count; other++) {
    if (chains.previous[other]! >= 0 || other === head || other === 0) continue;
    const afterIt = zones.f(ops, other) > zones.s(ops, head);
    if (afterIt && ops.call[chains.writer[other]!]! < ops.ret[op]!) return undefined;
  }
  return { kind: 'covered', failed: [op], before: cluster === 0 ? -1 : first, after: -1 };
}
