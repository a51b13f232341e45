import type { Budget } from '../checker.ts';
import type { CausalOrder } from './causal-order.ts';
import type { RecentWrites } from './recent-writes.ts';
import { INITIAL, type Sessions } from './sessions.ts';
import { Views, type ViewViolation } from './view.ts';
import type { Order } from './view-constraints.ts';
import type { WritesByKey } from './writes-by-key.ts';

/** A session without a view: no sequence of its reads and all writes explains the values it read (see `view.ts`). */
export interface SessionWithoutView {
  readonly session: number;
  readonly violation: ViewViolation;
}

/** Finds the sessions that have no view consistent with the causal order. Throws `ViewTooCostly`. */
export function causalViews(
  order: CausalOrder,
  writes: WritesByKey,
  recent: RecentWrites,
  budget: Budget,
): SessionWithoutView[] {
  const views = new Views(order, writes, budget, recent);
  return checkEachSession(order.sessions, (p, reads) => {
    const clocks = views.clockBuffer(reads.length);
    reads.forEach((read, i) => {
      order.copy(read, clocks, i * order.width);
    });
    return views.check(p, reads, clocks);
  });
}

/** Finds the sessions that have no view consistent with every session's order (PRAM). Throws `ViewTooCostly`. */
export function sessionViews(sessions: Sessions, writes: WritesByKey, budget: Budget): SessionWithoutView[] {
  const order = new PramOrder(sessions);
  const views = new Views(order, writes, budget);
  return checkEachSession(sessions, (p, reads) => {
    const futureRead = reads.find(
      (read) => sessions.writer[read]! > read && sessions.session[sessions.writer[read]!] === p,
    );
    if (futureRead !== undefined)
      return { kind: 'future', read: futureRead, write: sessions.writer[futureRead]! };
    const clocks = views.clockBuffer(reads.length);
    order.enter(p, reads, clocks);
    return views.check(p, reads, clocks);
  });
}

function checkEachSession(
  { count, start, writer }: Sessions,
  check: (p: number, reads: Int32Array) => ViewViolation | undefined,
): SessionWithoutView[] {
  const out: SessionWithoutView[] = [];
  for (let p = 0; p < count; p++) {
    const ops: number[] = [];
    for (let op = start[p]!; op < start[p + 1]!; op++) if (writer[op] !== op) ops.push(op);
    const violation = check(p, Int32Array.from(ops));
    if (violation !== undefined) out.push({ session: p, violation });
  }
  return out;
}

/**
 * PRAM's base order for one session: every session's own order, plus reads-from for this session's reads. The
 * reads of other sessions add no constraints.
 */
class PramOrder implements Order {
  readonly sessions: Sessions;
  private p = -1;
  private rows: Int32Array = new Int32Array(0);
  /** For each operation of session `p`, the number of its reads up to and including that operation. */
  private readsUpTo = new Int32Array(0);

  constructor(sessions: Sessions) {
    this.sessions = sessions;
  }

  /** Switches to session `p`, and writes the vector clock of each of its reads to `clocks`. */
  enter(p: number, reads: Int32Array, clocks: Int32Array): void {
    const { start, count, session, writer } = this.sessions;
    this.p = p;
    this.readsUpTo = new Int32Array(start[p + 1]! - start[p]!);
    let next = 0;
    for (let op = start[p]!; op < start[p + 1]!; op++) {
      if (reads[next] === op) next++;
      this.readsUpTo[op - start[p]!] = next;
    }
    const clock = new Int32Array(count);
    reads.forEach((read, i) => {
      const write = writer[read]!;
      if (write !== INITIAL) {
        const s = session[write]!;
        clock[s] = Math.max(clock[s]!, write - start[s]! + 1);
      }
      clock[p] = Math.max(clock[p]!, read - start[p]! + 1);
      clocks.set(clock, i * count);
    });
    this.rows = clocks.slice(0, reads.length * count);
  }

  known(b: number, s: number): number {
    const { session, start, count } = this.sessions;
    if (session[b] === s) return b - start[s]! + 1;
    const row = this.rowOf(b);
    return row < 0 ? 0 : this.rows[row * count + s]!;
  }

  copy(op: number, into: Int32Array, offset: number): void {
    into.fill(0, offset, offset + this.sessions.count);
    this.join(op, into, offset);
  }

  join(op: number, into: Int32Array, offset: number): void {
    const { session, start, count } = this.sessions;
    const row = this.rowOf(op);
    for (let s = 0; row >= 0 && s < count; s++) {
      into[offset + s] = Math.max(into[offset + s]!, this.rows[row * count + s]!);
    }
    const ownSession = session[op]!;
    into[offset + ownSession] = Math.max(into[offset + ownSession]!, op - start[ownSession]! + 1);
  }

  /** Returns the index of the last read of session `p` that precedes or is `op`, or -1. */
  private rowOf(op: number): number {
    return this.sessions.session[op] === this.p ? this.readsUpTo[op - this.sessions.start[this.p]!]! - 1 : -1;
  }
}
