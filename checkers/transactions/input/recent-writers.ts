import { WriteFrontier } from '../../history/settled.ts';
import type { Chains } from '../graph/chains.ts';
import type { Clocks } from '../graph/clocks.ts';
import type { KeyAccesses } from './key-accesses.ts';
import { READ, type Transactions, WRITE } from './micro-operations.ts';

/**
 * Lists each key's writers in a topological order of causality, to bound the range of writers that may be
 * concurrent with a transaction. The range is short as long as active sessions keep reading each other's
 * writes.
 */
export class RecentWriters {
  /**
   * These three arrays have one entry per writer, with the same range per key as `KeyAccesses.writers`. They hold the
   * writer's index in `KeyAccesses.writers`, its chain, and its position in the chain.
   */
  readonly writers: Int32Array;
  readonly chains: Int32Array;
  readonly places: Int32Array;
  /** For each index in `KeyAccesses`, the key's first entry that may be outside that writer's causal past. */
  readonly begin: Int32Array;
  /** For each read, the end of its key's entries that precede its transaction. */
  readonly end: Int32Array;

  /** `clocks` must cover all chains, and `order` must be consistent with them. */
  constructor(
    txns: Transactions,
    { first, members, chain, place }: Chains,
    accesses: KeyAccesses,
    clocks: Clocks,
    order: Int32Array,
  ) {
    const { firstOp, opKind, opKey, keyNames } = txns;
    const size = accesses.writers.length;
    this.writers = new Int32Array(size);
    this.chains = new Int32Array(size);
    this.places = new Int32Array(size);
    this.begin = new Int32Array(size);
    this.end = new Int32Array(opKind.length);
    const orderOf = new Int32Array(txns.size);
    for (let i = 0; i < order.length; i++) orderOf[order[i]!] = i;
    const frontier = new WriteFrontier(
      { count: clocks.width, start: first },
      {
        known: (m, c) =>
          chain[members[m]!] === c ? m - first[c]! + 1 : clocks.times[members[m]! * clocks.width + c]!,
        writes: (m) => opKind.subarray(firstOp[members[m]!], firstOp[members[m]! + 1]).includes(WRITE),
        placeOf: (m) => orderOf[members[m]!]!,
      },
    );
    const end = accesses.firstWriter.slice(0, keyNames.length);
    const firstUnstable = end.slice();
    for (let i = 0; i < order.length; i++) {
      const t = order[i]!;
      if (place[t] === 0) continue;
      const stableIndex = frontier.pass(i, first[chain[t]!]! + place[t]! - 1, chain[t]!);
      for (let o = firstOp[t]!; o < firstOp[t + 1]!; o++) {
        const key = opKey[o]!;
        if (opKind[o] === READ) {
          this.end[o] = end[key]!;
          continue;
        }
        const writer = accesses.writerOf[o]!;
        const at = end[key]!;
        if (at > accesses.firstWriter[key]! && this.writers[at - 1] === writer) continue;
        while (
          firstUnstable[key]! < at &&
          orderOf[accesses.writers[this.writers[firstUnstable[key]!]!]!]! < stableIndex
        )
          firstUnstable[key]!++;
        this.begin[writer] = firstUnstable[key]!;
        this.writers[at] = writer;
        this.chains[at] = chain[t]!;
        this.places[at] = place[t]!;
        end[key]!++;
      }
    }
  }
}
