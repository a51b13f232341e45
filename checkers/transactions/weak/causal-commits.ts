import { Edges } from '../../structures/digraph.ts';
import type { Chains } from '../graph/chains.ts';
import { Clocks } from '../graph/clocks.ts';
import { type KeyAccesses, keyAccesses } from '../input/key-accesses.ts';
import type { Transactions } from '../input/micro-operations.ts';
import { INITIAL, type ReadsFrom } from '../input/reads-from.ts';
import { RecentWriters } from '../input/recent-writers.ts';

/** The constraints on the commit order that causal consistency implies. */
export interface CausalCommits {
  /** `from[e]` must commit before `to[e]`: a reader saw `from[e]`, but read one of its keys from `to[e]`. */
  readonly edges: Edges;
  /** Reads of a key's initial version that have a write of the key in their causal past. */
  readonly stale: readonly number[];
}

/**
 * Computes the commit-order edges of causal consistency (Biswas and Enea 2019, figure 2c; AWDIT, PLDI 2025, section
 * 5), omitting edges that happened-before or other edges imply. `order` is a topological order of happened-before.
 *
 * Example: T1 writes x and y, and T2 writes x. T3 reads y from T1 and x from T2. T1 is visible to T3, so T1 must
 * commit before T2.
 *
 * Reads are processed key by key for cache locality, and within a key session by session, so that visibility only
 * grows. A read from `t1` orders two kinds of writes before `t1`: each session's last write that became visible since
 * the previous read of the key, and the write that the previous read returned. To bound memory, clocks are computed
 * for one block of sessions at a time.
 */
export function causalCommits(
  txns: Transactions,
  readsFrom: ReadsFrom,
  chains: Chains,
  order: Int32Array,
  bytes: number,
): CausalCommits {
  const edges = new Edges();
  const stale = new Set<number>();
  const accesses = keyAccesses(txns, readsFrom, chains);
  // The clocks take four bytes per transaction and session, and `mustPrecede` takes at most as much for one key.
  const width = Math.max(8, Math.min(chains.count, Math.floor(bytes / (8 * Math.max(1, txns.size)))));
  for (let from = 0; from < chains.count; from += width) {
    const clocks = new Clocks(txns, readsFrom, chains, order, from, Math.min(from + width, chains.count));
    const hasAllChains = clocks.width === chains.count;
    const recent = hasAllChains ? new RecentWriters(txns, chains, accesses, clocks, order) : undefined;
    const versions = new KeyVersions(txns, readsFrom, chains, accesses, clocks, recent);
    for (let key = 0; key < txns.keyNames.length; key++) versions.key(key, edges, stale);
  }
  return { edges, stale: [...stale].sort((a, b) => a - b) };
}

/** Sentinel that is greater than any position in a chain. */
const NEVER = 0x7fffffff;

/** Computes the commit edges from one block of chains, one key at a time. */
class KeyVersions {
  private readonly txns: Transactions;
  private readonly readsFrom: ReadsFrom;
  private readonly chains: Chains;
  private readonly accesses: KeyAccesses;
  private readonly clocks: Clocks;
  private readonly recent: RecentWriters | undefined;
  /** For each chain, the last read that found its latest visible writer. */
  private readonly lastQuery: Int32Array;
  /** Each chain of the block that wrote the key gets a slot, which holds its clock column and its range of writers. */
  private slots = 0;
  private readonly column: Int32Array;
  private readonly begin: Int32Array;
  private readonly end: Int32Array;
  private readonly slotOf: Int32Array;
  /**
   * For each slot, the first writer that is not yet visible to the session, and that writer's position in its
   * chain.
   */
  private readonly cursor: Int32Array;
  private readonly nextPosition: Int32Array;
  /** Whether `cursor` and `nextPosition` were reset for the current session. */
  private isRewound = false;
  /**
   * For each version and slot, the chain position up to which writers must commit before the version. `nonZero` lists
   * the non-zero entries.
   */
  private mustPrecede = new Int32Array(1024);
  private readonly nonZero: number[] = [];

  constructor(
    txns: Transactions,
    readsFrom: ReadsFrom,
    chains: Chains,
    accesses: KeyAccesses,
    clocks: Clocks,
    recent: RecentWriters | undefined,
  ) {
    this.txns = txns;
    this.readsFrom = readsFrom;
    this.chains = chains;
    this.accesses = accesses;
    this.clocks = clocks;
    this.recent = recent;
    this.lastQuery = new Int32Array(clocks.width).fill(-1);
    this.column = new Int32Array(clocks.width);
    this.begin = new Int32Array(clocks.width);
    this.end = new Int32Array(clocks.width);
    this.slotOf = new Int32Array(clocks.width);
    this.cursor = new Int32Array(clocks.width);
    this.nextPosition = new Int32Array(clocks.width);
  }

  /** Adds the edges that the reads of a key imply, and collects stale reads of its initial version. */
  key(key: number, edges: Edges, stale: Set<number>): void {
    const { firstRead, reads } = this.accesses;
    const { opTxn } = this.txns;
    this.assignSlots(key);
    if (this.slots === 0) return;
    let session = -1;
    let previousVersion = -1;
    for (let i = firstRead[key]!; i < firstRead[key + 1]!; i++) {
      const o = reads[i]!;
      const reader = opTxn[o]!;
      if (this.chains.chain[reader] !== session) {
        session = this.chains.chain[reader]!;
        previousVersion = -1;
        this.isRewound = false;
      }
      const source = this.readsFrom.source[o]!;
      if (source === INITIAL) {
        if (this.seesAny(reader)) stale.add(o);
        continue;
      }
      const version = this.accesses.writerOf[source]!;
      if (!this.scanRecentWriters(o, key, reader, version)) {
        this.advance(key, reader, version);
        if (previousVersion >= 0) this.orderAfterPrevious(key, previousVersion, version);
      }
      previousVersion = version;
    }
    this.emitEdges(key, edges);
  }

  /** Assigns a slot to each chain that wrote the key. */
  private assignSlots(key: number): void {
    const { firstWriter, writers } = this.accesses;
    const { from, width } = this.clocks;
    const { chain } = this.chains;
    const last = firstWriter[key + 1]!;
    this.slots = 0;
    let before = -1;
    for (let i = firstWriter[key]!; i < last; i++) {
      const column = chain[writers[i]!]! - from;
      if (column < 0 || column >= width) continue;
      if (column !== before) {
        this.column[this.slots] = column;
        this.slotOf[column] = this.slots;
        this.begin[this.slots++] = i;
        before = column;
      }
      this.end[this.slots - 1] = i + 1;
    }
    const size = (last - firstWriter[key]!) * this.slots;
    if (this.mustPrecede.length < size) this.mustPrecede = new Int32Array(2 * size);
  }

  /**
   * Orders before `version` each chain's last writer that is visible to the reader but not to the version's
   * writer. Returns false, without effect, if iterating over the chains would be cheaper.
   */
  private scanRecentWriters(o: number, key: number, reader: number, version: number): boolean {
    const { recent, lastQuery } = this;
    if (recent === undefined) return false;
    const end = recent.end[o]!;
    const begin = recent.begin[version]!;
    if (end - begin > 2 * this.slots) return false;
    const { times, width } = this.clocks;
    const row = reader * width;
    const writerRow = this.accesses.writers[version]! * width;
    for (let i = end - 1; i >= begin; i--) {
      const chain = recent.chains[i]!;
      const place = recent.places[i]!;
      if (lastQuery[chain] === o || place > times[row + chain]!) continue;
      lastQuery[chain] = o;
      if (place > times[writerRow + chain]! && recent.writers[i] !== version)
        this.raise(key, version, this.slotOf[chain]!, place);
    }
    return true;
  }

  private raise(key: number, version: number, slot: number, place: number): void {
    const at = (version - this.accesses.firstWriter[key]!) * this.slots + slot;
    if (this.mustPrecede[at]! >= place) return;
    if (this.mustPrecede[at] === 0) this.nonZero.push(at);
    this.mustPrecede[at] = place;
  }

  /** Resets the cursors, so that no writer is visible. */
  private rewind(): void {
    this.isRewound = true;
    for (let j = 0; j < this.slots; j++) {
      this.cursor[j] = this.begin[j]!;
      this.nextPosition[j] = this.accesses.places[this.begin[j]!]!;
    }
  }

  private seesAny(reader: number): boolean {
    const { times, width } = this.clocks;
    for (let j = 0; j < this.slots; j++) {
      const seen = times[reader * width + this.column[j]!]!;
      if (this.accesses.places[this.begin[j]!]! <= seen) return true;
    }
    return false;
  }

  /** Orders the writers that have become visible to `reader` before the version that it read. */
  private advance(key: number, reader: number, version: number): void {
    const { slots, column, nextPosition, cursor, end } = this;
    const { writers, places } = this.accesses;
    if (!this.isRewound) this.rewind();
    const { times, width } = this.clocks;
    const writer = writers[version]!;
    const row = reader * width;
    const writerRow = writer * width;
    for (let j = 0; j < slots; j++) {
      const seen = times[row + column[j]!]!;
      if (nextPosition[j]! > seen) continue;
      let last = 0;
      let c = cursor[j]!;
      for (; nextPosition[j]! <= seen; nextPosition[j] = c < end[j]! ? places[c]! : NEVER) {
        last = nextPosition[j]!;
        c++;
      }
      cursor[j] = c;
      if (last > times[writerRow + column[j]!]! && writers[c - 1] !== writer)
        this.raise(key, version, j, last);
    }
  }

  /** Orders the version that the session read previously before the version that it reads now. */
  private orderAfterPrevious(key: number, previousVersion: number, version: number): void {
    const { writers, places } = this.accesses;
    const { times, from, width } = this.clocks;
    const column = this.chains.chain[writers[previousVersion]!]! - from;
    if (previousVersion === version || column < 0 || column >= width) return;
    if (places[previousVersion]! > times[writers[version]! * width + column]!)
      this.raise(key, version, this.slotOf[column]!, places[previousVersion]!);
  }

  /** Converts `mustPrecede` to edges, and clears it. */
  private emitEdges(key: number, edges: Edges): void {
    const { firstWriter, writers } = this.accesses;
    const { first, members } = this.chains;
    for (const at of this.nonZero) {
      const chain = this.clocks.from + this.column[at % this.slots]!;
      const before = members[first[chain]! + this.mustPrecede[at]! - 1]!;
      edges.add(before, writers[firstWriter[key]! + Math.floor(at / this.slots)]!);
      this.mustPrecede[at] = 0;
    }
    this.nonZero.length = 0;
  }
}
