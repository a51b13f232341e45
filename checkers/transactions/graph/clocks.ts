import { READ, type Transactions } from '../input/micro-operations.ts';
import { type ReadsFrom, sourceTxn } from '../input/reads-from.ts';
import type { Chains } from './chains.ts';

/**
 * Vector clocks (Mattern 1989) restricted to a range of chains. For each transaction, they count the
 * transactions of each chain that precede it in session order and reads-from.
 */
export class Clocks {
  /** `times[t * width + c - from]` is the number of transactions of chain `c` that happened before `t`. */
  readonly times: Int32Array | Uint16Array;
  readonly from: number;
  readonly width: number;

  /** `order` must be a topological order of session order and reads-from. */
  constructor(
    txns: Transactions,
    readsFrom: ReadsFrom,
    chains: Chains,
    order: Int32Array,
    from: number,
    to: number,
  ) {
    this.from = from;
    this.width = to - from;
    // Comparing clocks is memory-bound, so use the narrowest element type.
    const Times = longestChain(chains) < 0x1_0000 ? Uint16Array : Int32Array;
    this.times = new Times(txns.size * this.width);
    const { opKind, firstOp } = txns;
    const { chain, place, first, members } = chains;
    for (let i = 0; i < order.length; i++) {
      const t = order[i]!;
      if (place[t]! > 1) this.join(t, members[first[chain[t]!]! + place[t]! - 2]!, chains);
      for (let o = firstOp[t]!; o < firstOp[t + 1]!; o++) {
        if (opKind[o] !== READ) continue;
        const source = sourceTxn(txns, readsFrom, o);
        if (source >= 0) this.join(t, source, chains);
      }
    }
  }

  /** Merges `before` and its causal past into the clock of `t`. */
  private join(t: number, before: number, { chain, place }: Chains): void {
    const { times, from, width } = this;
    const slot = chain[before]! - from;
    const base = t * width;
    const other = before * width;
    if (slot >= 0 && slot < width) {
      // A clock that covers `before` already covers its causal past.
      if (times[base + slot]! >= place[before]!) return;
      times[base + slot] = place[before]!;
    }
    for (let j = 0; j < width; j++) {
      if (times[other + j]! > times[base + j]!) times[base + j] = times[other + j]!;
    }
  }
}

function longestChain({ count, first }: Chains): number {
  let max = 0;
  for (let c = 0; c < count; c++) max = Math.max(max, first[c + 1]! - first[c]!);
  return max;
}
