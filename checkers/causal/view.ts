import type { Budget } from '../checker.ts';
import { groupBy } from '../history/operations.ts';
import { cyclicComponents, Edges, shortCycle } from '../structures/digraph.ts';
import type { CausalPast, RecentWrites } from './recent-writes.ts';
import { INITIAL, type Sessions } from './sessions.ts';
import { type Constraint, type Order, ViewConstraints } from './view-constraints.ts';
import { type Applied, covers, stepOf, type ViewStep, whyApplied } from './view-proof.ts';
import type { WritesByKey } from './writes-by-key.ts';

/** Reason why a session has no view. */
export type ViewViolation =
  /** The session read a value that it wrote later. */
  | { readonly kind: 'future'; readonly read: number; readonly write: number }
  /** A read returned the initial value, although a write to its key had to be applied before it. */
  | { readonly kind: 'initial'; readonly read: number; readonly write: number; readonly applied: Applied }
  /** A cycle of steps. Each step's `to` equals or precedes the next step's `from`. */
  | { readonly kind: 'cycle'; readonly steps: readonly ViewStep[] };

/** An edge from `from`, an element of `constraint.earlier`, to `constraint.write`. */
interface Ordering {
  readonly constraint: Constraint;
  readonly from: number;
}

/** Thrown when the check exceeds its budget. */
export class ViewTooCostly extends Error {}

/**
 * Decides whether a session has a *view*: a sequence of its own reads and all writes that respects a base `Order`, and
 * in which each read returns the latest write to its key. With the causal order as the base, this decides causal
 * memory (Ahamad et al. 1995), by the bad patterns WriteHBInitRead and CyclicHB of Bouajjani et al. 2017. With session
 * order as the base, it decides PRAM (Lipton and Sandberg 1988).
 *
 * The patterns use the least relation closed under this rule: if write `a` precedes a read that returned write `b` of
 * the same key, then `a` precedes `b`. The predecessors of the session's read i form a vector clock V(i), which grows
 * with i. A constraint found at read j changes V(i) only for i < j, so one backward pass computes every V(i). Any
 * cycle consists of constraints whose writes enter V at the same read.
 *
 * Example: a session reads x = 1, x = 2 and x = 1, and the two writes are concurrent. The second read implies write(1)
 * → write(2), and the third implies write(2) → write(1). These constraints form a cycle, so the session has no view.
 */
export class Views {
  private readonly order: Order;
  private readonly sessions: Sessions;
  private readonly writes: WritesByKey;
  private readonly recent: RecentWrites | undefined;
  /** Remaining budget for the work beyond the linear pass. */
  private steps: number;
  private readonly maxEntries: number;
  private buffer = new Int32Array(0);
  /**
   * For each slot, the end of its writes in V(i) as an index into `writes`, and the session position of the
   * last of them (-1 if none).
   */
  private readonly cursor: Int32Array;
  private readonly last: Int32Array;
  private readonly lastPositions: Int32Array;
  /** V(i), and its writes that do not precede the current write. */
  private readonly sight: CausalPast = { clock: new Int32Array(0), offset: 0, own: -1 };
  private readonly found: number[] = [];
  /** Vector clock of the current write. */
  private readonly writeClock: Int32Array;
  /** For each key, the write that the following read of the key returned, and the session for which that entry is valid. */
  private readonly nextWrite: Int32Array;
  private readonly nextOwner: Int32Array;

  /** Pass `recent` only if `order` is the causal order from which it was built. */
  constructor(order: Order, writes: WritesByKey, budget: Budget, recent?: RecentWrites) {
    this.order = order;
    this.sessions = order.sessions;
    this.writes = writes;
    this.recent = recent;
    this.steps = budget.steps;
    this.maxEntries = budget.bytes / 4;
    this.cursor = new Int32Array(writes.slotCount);
    this.last = new Int32Array(writes.slotCount);
    this.lastPositions = writes.slotStart.subarray(1).map((end) => writes.positions[end - 1]!);
    this.writeClock = new Int32Array(order.sessions.count);
    this.nextWrite = new Int32Array(order.sessions.keys);
    this.nextOwner = new Int32Array(order.sessions.keys).fill(-1);
  }

  /** Returns a buffer for the clocks of `reads` reads. Later calls reuse it. */
  clockBuffer(reads: number): Int32Array {
    const entries = reads * this.sessions.count;
    if (entries > this.maxEntries) throw new ViewTooCostly();
    if (this.buffer.length < entries) this.buffer = new Int32Array(entries);
    return this.buffer;
  }

  /**
   * Returns the violation of session `p`, if any. `reads` are its reads in order. `clocks` has one clock per read: the
   * base order's clock on entry, and V(i) on return.
   */
  check(p: number, reads: Int32Array, clocks: Int32Array): ViewViolation | undefined {
    const { count } = this.sessions;
    const pending = new ViewConstraints(
      this.order,
      clocks,
      (steps) => this.spend(steps),
      this.recent?.placeOf,
    );
    const constraints: Constraint[] = [];
    this.cursor.set(this.writes.slotStart.subarray(1));
    this.last.set(this.lastPositions);
    for (let i = reads.length - 1; i >= 0; i--) {
      const raisedTo = pending.close(i);
      const read = reads[i]!;
      if (!this.endsRun(p, read)) continue;
      const found = this.constraintAt(read, i, raisedTo, clocks, i * count);
      if (found === undefined) continue;
      if (typeof found === 'number') {
        const applied = whyApplied(this.order, constraints, reads, found, read);
        return { kind: 'initial', read, write: found, applied };
      }
      pending.add(found);
      constraints.push(found);
    }
    const byLevel = groupBy(constraints, ({ write, at }) => pending.firstWith(write, at));
    for (const level of byLevel.values()) {
      const cycle = this.cycleAtLevel(level);
      if (cycle === undefined) continue;
      const steps = cycle.map(({ constraint, from }) =>
        stepOf(this.order, constraints, reads, constraint, from),
      );
      return { kind: 'cycle', steps };
    }
    return undefined;
  }

  /**
   * Whether `read` ends a run of reads of its key that return the same value. Call from the last read to the
   * first.
   */
  private endsRun(p: number, read: number): boolean {
    const { key, writer } = this.sessions;
    const x = key[read]!;
    const ends = this.nextOwner[x] !== p || this.nextWrite[x] !== writer[read];
    this.nextOwner[x] = p;
    this.nextWrite[x] = writer[read]!;
    return ends;
  }

  /**
   * Returns the constraint implied by `read`, which has index `at`. For a read of the initial value, returns instead a
   * write that had to be applied before it. `raisedTo` is the highest topological index that constraints added to
   * V(i).
   */
  private constraintAt(
    read: number,
    at: number,
    raisedTo: number,
    clocks: Int32Array,
    row: number,
  ): Constraint | number | undefined {
    const { recent } = this;
    const write = this.sessions.writer[read]!;
    if (recent === undefined || write === INITIAL) return this.constraintFromSessions(read, at, clocks, row);
    const x = this.sessions.key[read]!;
    const end = raisedTo < recent.placeOf[read]! ? recent.bound[read]! : recent.endAt(x, raisedTo);
    const begin = recent.bound[write]!;
    if (!recent.areFew(x, begin, end)) return this.constraintFromSessions(read, at, clocks, row);
    const { found, sight } = this;
    found.length = 0;
    sight.clock = clocks;
    sight.offset = row;
    recent.unknownTo(write, begin, end, sight, found);
    return found.length === 0 ? undefined : { write, read, at, earlier: found.slice() };
  }

  /** Like `constraintAt`, but looks up V(i)'s last write to the key in each session. */
  private constraintFromSessions(
    read: number,
    at: number,
    clocks: Int32Array,
    row: number,
  ): Constraint | number | undefined {
    const { order, writeClock, last } = this;
    const { start, key, writer } = this.sessions;
    const { slotStart, slotSession, keyStart, writes } = this.writes;
    const write = writer[read]!;
    const x = key[read]!;
    if (write === INITIAL) writeClock.fill(0);
    else order.copy(write, writeClock, 0);
    let earlier: number[] | undefined;
    for (let slot = keyStart[x]!; slot < keyStart[x + 1]!; slot++) {
      const s = slotSession[slot]!;
      if (last[slot]! >= clocks[row + s]!) this.rewindCursor(slot, clocks[row + s]!);
      if (last[slot]! < writeClock[s]!) continue;
      if (write === INITIAL) return writes[slotStart[slot]!]!;
      (earlier ??= []).push(start[s]! + last[slot]!);
    }
    return earlier && { write, read, at, earlier };
  }

  /** Rewinds the slot's cursor to the first `applied` operations of the slot's session. */
  private rewindCursor(slot: number, applied: number): void {
    const { positions, slotStart } = this.writes;
    const begin = slotStart[slot]!;
    let c = this.cursor[slot]!;
    while (c > begin && positions[c - 1]! >= applied) c--;
    this.cursor[slot] = c;
    this.last[slot] = c > begin ? positions[c - 1]! : -1;
  }

  /** Finds a cycle among constraints whose writes enter V at the same read. */
  private cycleAtLevel(constraints: readonly Constraint[]): Ordering[] | undefined {
    const [only] = constraints;
    if (constraints.length === 1 && only !== undefined) {
      const from = only.earlier.find((op) => covers(this.order, op, only.write));
      return from === undefined ? undefined : [{ constraint: only, from }];
    }
    const edges = new Edges();
    const orderings: Ordering[] = [];
    constraints.forEach((target, t) => {
      constraints.forEach((source, s) => {
        this.spend(target.earlier.length);
        const from = target.earlier.find((op) => covers(this.order, op, source.write));
        if (from !== undefined) orderings[edges.add(s, t)] = { constraint: target, from };
      });
    });
    const graph = edges.graph(constraints.length);
    const [component] = cyclicComponents(graph);
    if (component === undefined) return undefined;
    return shortCycle(graph, component, () => false).map((edge) => orderings[graph.label[edge]!]!);
  }

  private spend(steps: number): void {
    this.steps -= steps;
    if (this.steps < 0) throw new ViewTooCostly();
  }
}
