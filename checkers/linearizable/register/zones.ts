import { lowerBound } from '../../../src/core/binary-search.ts';
import type { Chains } from './chains.ts';
import type { RegisterOperations } from './encode.ts';

export type ZoneViolation =
  /** A cycle of compare-and-sets, each of which expects the value that the previous one wrote. */
  | { readonly kind: 'cycle'; readonly clusters: readonly number[] }
  /**
   * `late` began after `early` completed, but its cluster `to` precedes the cluster `from` of `early` in
   * their chain.
   */
  | ChainOrder
  /** Each chain has an operation that completed before an operation of the other chain began. */
  | { readonly kind: 'overlap'; readonly a: Zone; readonly b: Zone };

export interface ChainOrder {
  readonly kind: 'chain-order';
  readonly early: number;
  readonly late: number;
  readonly from: number;
  readonly to: number;
}

/** The part of a chain that can contradict other chains. */
export interface Zone {
  /** The first operation to complete, or -1 for the initial value, and its cluster. */
  readonly first: number;
  readonly firstCluster: number;
  /** The last operation to be invoked, and its cluster. */
  readonly last: number;
  readonly lastCluster: number;
}

/** Maximum number of violations collected. An invalid register may have as many violations as operations. */
const MAX_VIOLATIONS = 32;

/** Factor that packs an event index and a cluster number into the 53 bits of a float. */
const SHIFT = 2 ** 22;

/**
 * Checks the order between chains and of the clusters within each chain (Gibbons and Korach 1997). Chain A must
 * precede chain B if an operation of A completes before an operation of B is invoked. The register is linearizable if
 * and only if this never holds in both directions.
 *
 * Let f be a chain's first completion and s its last invocation. If f < s, the chain is a *forward zone*, and occupies
 * the register from f to s. Otherwise it is a *backward zone*. Forward zones must be disjoint, and no backward zone
 * may lie inside a forward zone.
 *
 * Example: write(1) completes at time 2, and a read of 1 begins at 9, so 1 has the forward zone from 2 to 9. A
 * write(2) from 4 to 6 is a backward zone inside it, which makes the read stale.
 */
export class Zones {
  /** For each cluster, the first and the last cluster of its chain. */
  readonly head: Int32Array;
  readonly tail: Int32Array;
  /** For each cluster, the first operation to complete in it or a later cluster of its chain, or -1. */
  readonly firstFrom: Int32Array;
  /** For each cluster, the last operation to be invoked in it or an earlier cluster of its chain, or -1. */
  readonly lastTo: Int32Array;
  /** Forward zones sorted by start, packed as `(f + 1) * SHIFT + head`. */
  private readonly forward: Float64Array;
  private forwardCount = 0;
  /** Whether the cluster is reachable from the head of a chain. */
  private readonly walked: Uint8Array;

  constructor(operations: number) {
    const column = () => new Int32Array(operations + 1);
    this.walked = new Uint8Array(operations + 1);
    this.head = column();
    this.tail = column();
    this.firstFrom = column();
    this.lastTo = column();
    this.forward = new Float64Array(operations + 1);
  }

  /** Returns the violations of the order, up to a limit. The tables are valid only if there are none. */
  check(ops: RegisterOperations, chains: Chains): ZoneViolation[] {
    if (chains.count > SHIFT)
      throw new RangeError(`a register has more than ${SHIFT} writes, which is the limit`);
    const violations: ZoneViolation[] = [];
    this.walked.fill(0, 0, chains.count);
    for (let c = 0; c < chains.count; c++) {
      if (chains.previous[c]! < 0) this.walk(ops, chains, c, violations);
    }
    const unreached = this.walked.subarray(0, chains.count).indexOf(0);
    if (unreached >= 0) violations.push(cycleFrom(chains, unreached));
    if (violations.length > 0) return violations;
    this.sortForward(ops, chains);
    this.sweep(ops, chains, violations);
    return violations;
  }

  /** The head of the last forward zone that began before event `time`, or -1. */
  forwardBefore(time: number): number {
    const count = lowerBound(this.forward, (time + 1) * SHIFT, 0, this.forwardCount);
    return count === 0 ? -1 : this.forward[count - 1]! % SHIFT;
  }

  /** First completion in the chain with this head, or -1 for the initial value's chain. */
  f(ops: RegisterOperations, head: number): number {
    return head === 0 ? -1 : ops.ret[this.firstFrom[head]!]!;
  }

  /** Last invocation in the chain with this head. */
  s(ops: RegisterOperations, head: number): number {
    const last = this.lastTo[this.tail[head]!]!;
    return last < 0 ? -1 : ops.call[last]!;
  }

  /** Fills the tables for one chain, and checks the order of its clusters. */
  private walk(
    { call, ret }: RegisterOperations,
    chains: Chains,
    head: number,
    violations: ZoneViolation[],
  ): void {
    const { first, last, next, previous } = chains;
    let tail = head;
    let latest = -1;
    for (let c = head; c >= 0; c = next[c]!) {
      this.head[c] = head;
      this.walked[c] = 1;
      if (last[c]! >= 0 && (latest < 0 || call[last[c]!]! > call[latest]!)) latest = last[c]!;
      this.lastTo[c] = latest;
      tail = c;
    }
    let soonest = -1;
    let soonestCluster = -1;
    for (let c = tail; c >= 0; c = previous[c]!) {
      this.tail[c] = tail;
      const late = last[c]!;
      if (soonest >= 0 && late >= 0 && ret[soonest]! < call[late]! && violations.length < MAX_VIOLATIONS) {
        violations.push({ kind: 'chain-order', early: soonest, from: soonestCluster, late, to: c });
      }
      if (first[c]! >= 0 && (soonest < 0 || ret[first[c]!]! < ret[soonest]!)) {
        soonest = first[c]!;
        soonestCluster = c;
      }
      this.firstFrom[c] = soonest;
    }
  }

  private sortForward(ops: RegisterOperations, { count, previous }: Chains): void {
    this.forwardCount = 0;
    for (let c = 0; c < count; c++) {
      if (previous[c]! >= 0) continue;
      const f = this.f(ops, c);
      if (f < this.s(ops, c)) this.forward[this.forwardCount++] = (f + 1) * SHIFT + c;
    }
    this.forward.subarray(0, this.forwardCount).sort();
  }

  private sweep(ops: RegisterOperations, chains: Chains, violations: ZoneViolation[]): void {
    const conflict = (a: number, b: number) => {
      if (violations.length >= MAX_VIOLATIONS) return;
      violations.push({ kind: 'overlap', a: this.zone(chains, a), b: this.zone(chains, b) });
    };
    for (let i = 1; i < this.forwardCount; i++) {
      const a = this.forward[i - 1]! % SHIFT;
      const b = this.forward[i]! % SHIFT;
      if (this.f(ops, b) < this.s(ops, a)) conflict(a, b);
    }
    for (let c = 0; c < chains.count; c++) {
      if (chains.previous[c]! >= 0) continue;
      const f = this.f(ops, c);
      const s = this.s(ops, c);
      if (f < s) continue;
      const enclosing = this.forwardBefore(s);
      if (enclosing >= 0 && f < this.s(ops, enclosing)) conflict(enclosing, c);
    }
  }

  private zone({ first, last, next }: Chains, head: number): Zone {
    const firstOp = head === 0 ? -1 : this.firstFrom[head]!;
    let firstCluster = head;
    while (head !== 0 && first[firstCluster] !== firstOp) firstCluster = next[firstCluster]!;
    const lastOp = this.lastTo[this.tail[head]!]!;
    let lastCluster = head;
    while (last[lastCluster] !== lastOp) lastCluster = next[lastCluster]!;
    return { first: firstOp, firstCluster, last: lastOp, lastCluster };
  }
}

/** Collects a cycle of clusters, each of which requires the previous one. */
function cycleFrom({ next }: Chains, start: number): ZoneViolation {
  const clusters = [start];
  for (let c = next[start]!; c !== start; c = next[c]!) clusters.push(c);
  return { kind: 'cycle', clusters };
}
