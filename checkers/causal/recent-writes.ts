import { lowerBound } from '../../src/core/binary-search.ts';
import { WriteFrontier } from '../history/settled.ts';
import type { CausalOrder } from './causal-order.ts';
import type { WritesByKey } from './writes-by-key.ts';

/**
 * A causal past as a vector clock: the first `clock[offset + s]` operations of each session `s`, and all of
 * session `own`.
 */
export interface CausalPast {
  clock: Int32Array;
  offset: number;
  own: number;
}

/**
 * An index for finding the writes to a key that are in one operation's causal past but not in another's.
 *
 * It lists each key's writes in a topological order. As long as sessions read each other's writes, an operation's past
 * contains all but the last few writes in the list, so a query scans only that suffix instead of every session.
 */
export class RecentWrites {
  /** Each operation's index in the topological order, called its *place*. */
  readonly placeOf: Int32Array;
  /**
   * Entries `first[x] <= i < first[x + 1]` of the next three arrays describe the writes to key `x`, sorted by
   * place: the session, the position in the session, and the place.
   */
  readonly first: Int32Array;
  readonly sessions: Int32Array;
  readonly positions: Int32Array;
  readonly places: Int32Array;
  /**
   * A bound on the entries to scan for each operation. For a write, it is the first entry of its key that may be
   * outside its causal past. For a read, it is the end of the entries of its key that precede it in the topological
   * order.
   */
  readonly bound: Int32Array;
  /** For a write, the index of its own entry. */
  readonly indexOf: Int32Array;
  private readonly order: CausalOrder;
  /** For each key, the longest range worth scanning: twice the number of sessions that write the key. */
  private readonly maxScan: Int32Array;
  /** For each session, the last query that found its latest visible write. */
  private readonly lastQuery: Int32Array;
  private query = 0;

  constructor(order: CausalOrder, { keyStart, slotStart }: WritesByKey) {
    this.order = order;
    this.maxScan = keyStart.subarray(1).map((slot, x) => 2 * (slot - keyStart[x]!));
    this.lastQuery = new Int32Array(order.sessions.count);
    const { sequence } = order;
    const { count, size, keys, key, session, start, writer } = order.sessions;
    this.placeOf = new Int32Array(size);
    for (let i = 0; i < size; i++) this.placeOf[sequence[i]!] = i;
    this.first = keyStart.map((slot) => slotStart[slot]!);
    const writes = this.first[keys]!;
    this.sessions = new Int32Array(writes);
    this.positions = new Int32Array(writes);
    this.places = new Int32Array(writes);
    this.bound = new Int32Array(size);
    this.indexOf = new Int32Array(size);
    const end = this.first.slice(0, keys);
    const firstUnstable = this.first.slice(0, keys);
    const frontier = new WriteFrontier(
      { count, start },
      {
        known: (op, s) => order.known(op, s),
        writes: (op) => writer[op] === op,
        placeOf: (op) => this.placeOf[op]!,
      },
    );
    for (let i = 0; i < size; i++) {
      const op = sequence[i]!;
      const x = key[op]!;
      const stablePlace = frontier.pass(i, op, session[op]!);
      if (writer[op] !== op) {
        this.bound[op] = end[x]!;
        continue;
      }
      while (firstUnstable[x]! < end[x]! && this.places[firstUnstable[x]!]! < stablePlace)
        firstUnstable[x]!++;
      this.bound[op] = firstUnstable[x]!;
      const at = end[x]!++;
      this.indexOf[op] = at;
      this.sessions[at] = session[op]!;
      this.positions[at] = op - start[session[op]!]!;
      this.places[at] = i;
    }
  }

  /** Whether scanning entries `begin` to `end` of key `x` is cheaper than iterating over the sessions. */
  areFew(x: number, begin: number, end: number): boolean {
    return end - begin <= this.maxScan[x]!;
  }

  /**
   * Scans entries `begin` to `end` for each session's last write that the clock covers. Adds that write to `found`,
   * unless it is in the causal past of `write`.
   */
  unknownTo(
    write: number,
    begin: number,
    end: number,
    { clock, offset, own }: CausalPast,
    found: number[],
  ): void {
    const { order, sessions, positions, lastQuery } = this;
    const { start } = order.sessions;
    const query = ++this.query;
    for (let i = end - 1; i >= begin; i--) {
      const s = sessions[i]!;
      const position = positions[i]!;
      if (lastQuery[s] === query || (s !== own && position >= clock[offset + s]!)) continue;
      lastQuery[s] = query;
      if (position >= order.known(write, s)) insert(found, start[s]! + position);
    }
  }

  /** Returns the end of the entries of key `x` whose place is at most `place`. */
  endAt(x: number, place: number): number {
    return lowerBound(this.places, place + 1, this.first[x]!, this.first[x + 1]!);
  }
}

/** Inserts into a sorted list, which is usually short. */
function insert(sorted: number[], op: number): void {
  let i = sorted.length;
  for (; i > 0 && sorted[i - 1]! > op; i--) sorted[i] = sorted[i - 1]!;
  sorted[i] = op;
}
