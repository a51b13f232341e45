import { Edges } from '../structures/digraph.ts';
import type { CausalOrder } from './causal-order.ts';
import type { CausalPast, RecentWrites } from './recent-writes.ts';
import { INITIAL } from './sessions.ts';
import type { WritesByKey } from './writes-by-key.ts';

/** A read of a value that was overwritten in the read's causal past. */
export interface StaleRead {
  readonly read: number;
  /** The write whose value it returned, or `INITIAL`. */
  readonly write: number;
  /** A write to the same key that happened before the read and, unless `write` is `INITIAL`, after `write`. */
  readonly newer: number;
}

/**
 * The conflict relation CF (Bouajjani et al. 2017, section 4.2): pairs of causally unordered writes to one
 * key, where a read had the first in its causal past but returned the second. A total order of the writes
 * must respect it.
 */
export interface Conflicts {
  /** Edges from the write in the read's past to the write that the read returned. */
  readonly edges: Edges;
  /** For each edge, the read that implies it. */
  readonly read: readonly number[];
}

export interface CausalFindings {
  readonly stale: readonly StaleRead[];
  /** Undefined unless requested. */
  readonly conflicts: Conflicts | undefined;
}

/**
 * Finds the bad patterns WriteCOInitRead and WriteCORead (Bouajjani et al. 2017, section 5) and the conflicts. For
 * each writing session, only its last write to the key in the read's causal past matters. Reads are processed session
 * by session, so that the causal past only grows. O(operations × sessions).
 *
 * Example: A runs write(x, 1), write(x, 2), and B runs read(x) = 2, read(x) = 1. B's second read is stale, because
 * write(x, 2) is in its causal past and follows write(x, 1). If the two writes were concurrent, the read would only
 * add the conflict write(x, 2) → write(x, 1).
 */
export function compareReads(
  order: CausalOrder,
  writes: WritesByKey,
  recent: RecentWrites,
  wantConflicts: boolean,
): CausalFindings {
  const { count, start, writer } = order.sessions;
  const comparison = new Comparison(order, writes, recent, wantConflicts);
  for (let p = 0; p < count; p++) {
    comparison.startSession();
    for (let read = start[p]!; read < start[p + 1]!; read++) {
      const write = writer[read]!;
      if (write === INITIAL) comparison.initialRead(read);
      else if (write !== read) comparison.read(read, write);
    }
  }
  return comparison;
}

/** Sentinel that is greater than any position in a session. */
const NEVER = 0x7fffffff;

/** Compares each read with the writes to its key in its causal past, and collects the stale reads and conflicts. */
class Comparison implements CausalFindings {
  readonly stale: StaleRead[] = [];
  readonly conflicts: { readonly edges: Edges; readonly read: number[] } | undefined;
  private readonly order: CausalOrder;
  private readonly writes: WritesByKey;
  private readonly recent: RecentWrites;
  /** Writes in the causal past of the current read, but not of the write that it returned. */
  private readonly found: number[] = [];
  private readonly sight: CausalPast;
  /** Vector clocks of the current read and of the write that it returned. */
  private readonly readClock: Int32Array;
  private readonly writeClock: Int32Array;
  /**
   * For each slot (one session's writes to one key), the index in `writes.writes` of the first write outside
   * the current session's causal past.
   */
  private readonly cursor: Int32Array;
  /** Position of that write in its session, or `NEVER`. */
  private readonly nextPosition: Int32Array;
  /** Position of the write before it, or -1. */
  private readonly lastPosition: Int32Array;
  private readonly firstPositions: Int32Array;
  /** Last conflict of each slot, to skip duplicates: the next read of the same value often repeats it. */
  private readonly lastFrom: Int32Array;
  private readonly lastTo: Int32Array;

  constructor(order: CausalOrder, writes: WritesByKey, recent: RecentWrites, wantConflicts: boolean) {
    const blank = (): Int32Array => new Int32Array(writes.slotCount).fill(-1);
    this.order = order;
    this.writes = writes;
    this.recent = recent;
    this.conflicts = wantConflicts ? { edges: new Edges(), read: [] } : undefined;
    this.sight = { clock: order.rows, offset: 0, own: -1 };
    this.readClock = new Int32Array(order.width);
    this.writeClock = new Int32Array(order.width);
    this.cursor = blank();
    this.nextPosition = blank();
    this.lastPosition = blank();
    this.firstPositions = writes.slotStart.subarray(0, writes.slotCount).map((c) => writes.positions[c]!);
    this.lastFrom = blank();
    this.lastTo = blank();
  }

  /** Resets the cursors for the next session. */
  startSession(): void {
    this.cursor.set(this.writes.slotStart.subarray(0, this.writes.slotCount));
    this.nextPosition.set(this.firstPositions);
    this.lastPosition.fill(-1);
  }

  initialRead(read: number): void {
    const { key } = this.order.sessions;
    const { slotStart, slotSession, keyStart, writes } = this.writes;
    const x = key[read]!;
    for (let slot = keyStart[x]!; slot < keyStart[x + 1]!; slot++) {
      if (this.order.known(read, slotSession[slot]!) <= this.firstPositions[slot]!) continue;
      this.stale.push({ read, write: INITIAL, newer: writes[slotStart[slot]!]! });
      return;
    }
  }

  read(read: number, write: number): void {
    const { order, recent, found, sight } = this;
    const { key, session } = order.sessions;
    // An overwriting write follows `write` in every topological order. A conflicting write may precede it.
    const begin = this.conflicts === undefined ? recent.indexOf[write]! + 1 : recent.bound[write]!;
    const end = recent.bound[read]!;
    found.length = 0;
    if (recent.areFew(key[read]!, begin, end)) {
      sight.offset = order.rowAt[read]!;
      sight.own = session[read]!;
      recent.unknownTo(write, begin, end, sight, found);
    } else this.scanSessions(read, write);
    for (const newer of found) {
      if (order.covers(newer, write)) this.stale.push({ read, write, newer });
      else this.addConflict(this.writes.slotOf[newer]!, newer, write, read);
    }
  }

  /** Finds each session's last write to the key that is in the causal past of `read` but not of `write`. */
  private scanSessions(read: number, write: number): void {
    const { order, readClock, writeClock, nextPosition, lastPosition } = this;
    const { start, key } = order.sessions;
    const { slotSession, keyStart } = this.writes;
    const x = key[read]!;
    order.copy(read, readClock, 0);
    order.copy(write, writeClock, 0);
    for (let slot = keyStart[x]!; slot < keyStart[x + 1]!; slot++) {
      const s = slotSession[slot]!;
      if (nextPosition[slot]! < readClock[s]!) this.advanceCursor(slot, readClock[s]!);
      if (lastPosition[slot]! >= writeClock[s]!) this.found.push(start[s]! + lastPosition[slot]!);
    }
  }

  /** Advances the slot's cursor past the first `visibleCount` operations of the slot's session. */
  private advanceCursor(slot: number, visibleCount: number): void {
    const { positions, slotStart } = this.writes;
    const end = slotStart[slot + 1]!;
    let c = this.cursor[slot]!;
    while (c < end && positions[c]! < visibleCount) c++;
    this.cursor[slot] = c;
    this.lastPosition[slot] = positions[c - 1]!;
    this.nextPosition[slot] = c < end ? positions[c]! : NEVER;
  }

  private addConflict(slot: number, from: number, to: number, read: number): void {
    if (this.conflicts === undefined) return;
    if (this.lastFrom[slot] === from && this.lastTo[slot] === to) return;
    this.lastFrom[slot] = from;
    this.lastTo[slot] = to;
    this.conflicts.read[this.conflicts.edges.add(from, to)] = read;
  }
}
