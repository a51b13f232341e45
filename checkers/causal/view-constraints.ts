import { firstIndex } from '../../src/core/binary-search.ts';
import type { Sessions } from './sessions.ts';

/** The base order that a view must respect: a partial order in which each operation's past is a vector clock. */
export interface Order {
  readonly sessions: Sessions;
  /** How many operations of session `s` come before `b` or are `b` itself. */
  known(b: number, s: number): number;
  /** Writes to `into[offset ...]` how many operations of each session come before `op` or are `op` itself. */
  copy(op: number, into: Int32Array, offset: number): void;
  /** Merges the clock of `op` into `into[offset ...]`, taking the maximum of each entry. */
  join(op: number, into: Int32Array, offset: number): void;
}

/**
 * A constraint that a read implies: every write to the key that was applied before `read` precedes `write`, the write
 * that `read` returned.
 */
export interface Constraint {
  readonly write: number;
  readonly read: number;
  /** Index of `read` among the reads of its session. */
  readonly at: number;
  /** Each session's last write that must precede `write`, unless the base order already implies that. */
  readonly earlier: readonly number[];
}

/** A constraint with the cached data needed to apply it. */
interface CachedConstraint extends Constraint {
  /** Index of the first read that `write` precedes in the base order. */
  readonly heldFrom: number;
  /** Join of the clocks of `earlier`, computed lazily. */
  past: Int32Array | undefined;
  /** The highest topological index of any write in `earlier`, and therefore in `past`. */
  latest: number;
}

/**
 * Holds the constraints that are found while V(i) is computed from the session's last read to its first. V(i) is the
 * vector clock of the operations that any view must apply before read i (see `view.ts`).
 *
 * If V(i) contains a constraint's `write`, it must also contain the constraint's `earlier`. The base order already
 * puts `write` in V(i) for i >= `heldFrom`, and `earlier` from some later read on. Between these two reads the
 * constraint is *active* and is always applied. For i < `heldFrom`, it is applied only when another constraint raises
 * an entry of V(i) past `write`.
 */
export class ViewConstraints {
  private readonly order: Order;
  private readonly sessions: Sessions;
  /** V(i), one row per read. Rows from the current read on are final; earlier rows reflect only the base order. */
  private readonly clocks: Int32Array;
  private readonly spend: (steps: number) => void;
  private readonly placeOf: Int32Array | undefined;
  private raisedTo = -1;
  private readonly bySession = new Map<number, CachedConstraint[]>();
  private readonly activatedAt = new Map<number, CachedConstraint[]>();
  private active: CachedConstraint[] = [];
  /** Stack of raised entries of V(i), as triples: session, old value, new value. */
  private readonly raised: number[] = [];

  /** `placeOf` gives each operation's index in a topological order. Without it, `close` always returns -1. */
  constructor(order: Order, clocks: Int32Array, spend: (steps: number) => void, placeOf?: Int32Array) {
    this.order = order;
    this.sessions = order.sessions;
    this.clocks = clocks;
    this.spend = spend;
    this.placeOf = placeOf;
  }

  add(constraint: Constraint): void {
    const { write, read, at, earlier } = constraint;
    const heldFrom = this.firstWith(write, at);
    const cached: CachedConstraint = { write, read, at, earlier, heldFrom, past: undefined, latest: -1 };
    const s = this.sessions.session[write]!;
    const constraints = this.bySession.get(s);
    if (constraints === undefined) this.bySession.set(s, [cached]);
    else constraints.splice(firstFrom(constraints, write), 0, cached);
    let impliedFrom = heldFrom;
    for (const op of earlier) {
      if (!this.contains(heldFrom, op))
        impliedFrom = Math.max(impliedFrom, this.firstWith(op, at, heldFrom + 1));
    }
    if (impliedFrom === heldFrom) return;
    const activated = this.activatedAt.get(impliedFrom - 1);
    if (activated === undefined) this.activatedAt.set(impliedFrom - 1, [cached]);
    else activated.push(cached);
  }

  /** Applies the constraints to V(i) until a fixed point. Returns the highest topological index that was added, or -1. */
  close(i: number): number {
    this.raisedTo = -1;
    const { start } = this.sessions;
    const activated = this.activatedAt.get(i);
    if (activated !== undefined) {
      this.active.push(...activated);
      this.activatedAt.delete(i);
    }
    if (this.active.length > 0) {
      this.active = this.active.filter((constraint) => constraint.heldFrom <= i);
      for (const constraint of this.active) this.apply(constraint, i);
    }
    while (this.raised.length > 0) {
      const high = this.raised.pop()!;
      const low = this.raised.pop()!;
      const s = this.raised.pop()!;
      const constraints = this.bySession.get(s);
      if (constraints === undefined) continue;
      const from = firstFrom(constraints, start[s]! + low);
      for (let c = from; c < constraints.length && constraints[c]!.write < start[s]! + high; c++)
        this.apply(constraints[c]!, i);
    }
    return this.raisedTo;
  }

  private apply(constraint: CachedConstraint, i: number): void {
    const { count } = this.sessions;
    const { clocks, raised } = this;
    if (constraint.past === undefined) {
      constraint.past = new Int32Array(count);
      for (const op of constraint.earlier) {
        this.order.join(op, constraint.past, 0);
        constraint.latest = Math.max(constraint.latest, this.placeOf?.[op] ?? -1);
      }
      this.spend(constraint.earlier.length);
    }
    const { past } = constraint;
    const row = i * count;
    this.spend(1);
    for (let s = 0; s < count; s++) {
      const old = clocks[row + s]!;
      if (past[s]! <= old) continue;
      raised.push(s, old, past[s]!);
      this.raisedTo = Math.max(this.raisedTo, constraint.latest);
      clocks[row + s] = past[s]!;
    }
  }

  private contains(i: number, op: number): boolean {
    const { count, session, start } = this.sessions;
    const s = session[op]!;
    return this.clocks[i * count + s]! > op - start[s]!;
  }

  /**
   * Returns the first read in `least` to `last` whose V contains `op`. V(`last`) must contain it. The result
   * is usually near `last`, so this is an exponential search backwards from there.
   */
  firstWith(op: number, last: number, least = 0): number {
    const { count, session, start } = this.sessions;
    const s = session[op]!;
    const position = op - start[s]!;
    let low = least;
    let high = last;
    for (let stride = 1; high - stride > low; stride *= 2) {
      if (this.clocks[(high - stride) * count + s]! <= position) {
        low = high - stride + 1;
        break;
      }
      high -= stride;
    }
    return firstIndex(low, high, (i) => this.clocks[i * count + s]! > position);
  }
}

/** Index of the first constraint whose write is at least `write`, in a list sorted by write. */
function firstFrom(constraints: readonly CachedConstraint[], write: number): number {
  return firstIndex(0, constraints.length, (i) => constraints[i]!.write >= write);
}
