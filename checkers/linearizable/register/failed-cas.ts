import type { Chains } from './chains.ts';
import { FAILED_CAS, type RegisterOperations } from './encode.ts';
import { WitnessOrder } from './witness.ts';
import type { Zones } from './zones.ts';

/**
 * A violation: a compare-and-set reported a mismatch, although the register held the expected value whenever the
 * operation could have taken effect.
 */
export interface Covered {
  readonly kind: 'covered';
  /** The offending operation, followed by any failed compare-and-sets that had to precede it. */
  readonly failed: readonly number[];
  /**
   * An operation that shows the value as present and completed before the offending operation began. -1 for the
   * initial value.
   */
  readonly before: number;
  /**
   * An operation that shows the value as still present and began after the offending operation completed. -1 if no
   * write can have replaced the value by then.
   */
  readonly after: number;
}

interface Placed {
  readonly op: number;
  /** Index in the witness order of the earliest cluster during which the operation can take effect. */
  readonly place: number;
  /** The earlier failed compare-and-set that determined `place`, if any. */
  readonly pushedBy: Placed | undefined;
  /** The entry with the highest place so far, which may be this entry. */
  highest: Placed;
}

/**
 * Finds a linearization point for every failed compare-and-set. The zones must be consistent. Returns `unsure` if some
 * operation has no such point in the order that was tried, but might have one in another order.
 *
 * An operation that expected x needs an instant at which the value is not x. For a fixed order of clusters, it is
 * optimal to give each operation the lowest possible place, in completion order. Valid orders differ only in the order
 * of the chains, so the result holds for all orders if the operation lies inside a forward zone that contains x.
 *
 * Example: write(1) completes, then cas(1, 2) fails, then a read returns 1. The cas lies inside the forward zone of 1,
 * where the value is always 1, so the mismatch is a violation.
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
  const definite = placeAll(ops, chains, order, confined);
  if (definite !== undefined) return covered(ops, chains, zones, definite);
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

/** Places the failed operations one by one. Returns the first operation that does not fit. */
function placeAll(
  ops: RegisterOperations,
  chains: Chains,
  order: WitnessOrder,
  failed: readonly number[],
): Placed | undefined {
  const placed: Placed[] = [];
  for (const op of failed) {
    const next = placeLowest(ops, chains, order, op, placed);
    if (next.place > order.highest(op)) return next;
    placed.push(next);
  }
  return undefined;
}

/** Finds the lowest place for `op` that follows its real-time predecessors and does not hold the expected value. */
function placeLowest(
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

/** Returns the cluster of the expected value in the forward zone that contains `op`, or -1. */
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
    const mayFollow = zones.f(ops, other) > zones.s(ops, head);
    if (mayFollow && ops.call[chains.writer[other]!]! < ops.ret[op]!) return undefined;
  }
  return { kind: 'covered', failed: [op], before: cluster === 0 ? -1 : first, after: -1 };
}
