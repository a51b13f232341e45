import { firstIndex, lowerBound } from '../../../src/core/binary-search.ts';
import type { Chains } from './chains.ts';
import type { RegisterOperations } from './encode.ts';
import type { Zones } from './zones.ts';

/** Factor that packs the sum of two event indices and a cluster number into the 53 bits of a float. */
const SHIFT = 2 ** 22;

/**
 * A valid order of all clusters (see `chains.ts`). A *place* is an index into this order.
 *
 * The chains are sorted by f + s, where f is a chain's first completion and s its last invocation. If chain A must
 * precede B, then f(A) < s(B) and s(A) <= f(B), so f(A) + s(A) < f(B) + s(B).
 */
export class WitnessOrder {
  readonly clusters: Int32Array;
  /** For each place, the first completion at or after it, and the last invocation at or before it. */
  private readonly firstFrom: Int32Array;
  private readonly lastTo: Int32Array;
  private readonly ops: RegisterOperations;
  private readonly chains: Chains;

  constructor(ops: RegisterOperations, chains: Chains, zones: Zones) {
    this.ops = ops;
    this.chains = chains;
    this.clusters = inOrder(ops, chains, zones);
    const { count, first, last } = chains;
    this.firstFrom = new Int32Array(count);
    this.lastTo = new Int32Array(count);
    let soonest = 0x7fffffff;
    for (let place = count - 1; place >= 0; place--) {
      const op = first[this.clusters[place]!]!;
      if (op >= 0 && ops.ret[op]! < soonest) soonest = ops.ret[op]!;
      this.firstFrom[place] = soonest;
    }
    let latest = -1;
    for (let place = 0; place < count; place++) {
      const op = last[this.clusters[place]!]!;
      if (op >= 0 && ops.call[op]! > latest) latest = ops.call[op]!;
      this.lastTo[place] = latest;
    }
  }

  /** Earliest place for `op`: the last place with an operation that completed before `op` began. */
  lowest(op: number): number {
    const call = this.ops.call[op]!;
    return lowerBound(this.firstFrom, call, 1, this.clusters.length) - 1;
  }

  /** Latest place for `op`: no operation that must precede it may begin after `op` completes. */
  highest(op: number): number {
    const ret = this.ops.ret[op]!;
    const place = firstIndex(0, this.clusters.length, (i) => this.lastTo[i]! > ret);
    if (place === this.clusters.length) return place - 1;
    const writer = this.chains.writer[this.clusters[place]!]!;
    return writer >= 0 && this.ops.call[writer]! > ret ? place - 1 : place;
  }
}

function inOrder(ops: RegisterOperations, chains: Chains, zones: Zones): Int32Array {
  const keys = new Float64Array(chains.count);
  let heads = 0;
  for (let c = 0; c < chains.count; c++) {
    if (chains.previous[c]! >= 0) continue;
    // The initial value's chain always comes first.
    keys[heads++] = c === 0 ? 0 : (zones.f(ops, c) + zones.s(ops, c) + 2) * SHIFT + c;
  }
  keys.subarray(0, heads).sort();
  const clusters = new Int32Array(chains.count);
  let at = 0;
  for (let i = 0; i < heads; i++) {
    for (let c = keys[i]! % SHIFT; c >= 0; c = chains.next[c]!) clusters[at++] = c;
  }
  return clusters;
}
