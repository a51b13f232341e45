import { firstIndex, lowerBound } from '../../src/core/binary-search.ts';
import { INITIAL, type Sessions } from '../causal/sessions.ts';
import type { WritesByKey } from '../causal/writes-by-key.ts';
import type { Budget } from '../checker.ts';
import { cyclicComponents, type Digraph, Edges, shortCycle } from '../structures/digraph.ts';

/** An ordering constraint: `from` must precede `to` in every order that explains the reads. */
export interface OrderConstraint {
  readonly from: number;
  readonly to: number;
  /**
   * The reason for the constraint:
   * - `session`: session order.
   * - `read`: `to` read the value of `from`.
   * - `initial`: `from` read the initial value.
   * - `overwritten`: `from` precedes `read`, which returned the value of `to`.
   * - `read-first`: `from` read a value that `to` replaced.
   */
  readonly why: 'session' | 'read' | 'initial' | 'overwritten' | 'read-first';
  /** For `overwritten`, the read that implies the constraint. */
  readonly read: number;
}

/** The constraints that every valid order must respect: session order, reads-from and these edges. */
export interface MustPrecede {
  readonly edges: Edges;
  /**
   * Vector clock of each operation under these constraints, with one row per operation and one entry per
   * session.
   */
  readonly clocks: Int32Array;
}

/** The constraints form a cycle, so no valid order exists. */
export interface Cycles {
  readonly cycle: readonly OrderConstraint[];
  /** Finds disjoint cycles, up to `MAX_CYCLES`. */
  all(): OrderConstraint[][];
}

const MAX_CYCLES = 100;

export type Saturation = MustPrecede | Cycles | { readonly reason: string };

/** Whether operation `op` is the read of a cas, whose write is the next operation. */
export function isCasRead({ event, size }: Sessions, op: number): boolean {
  return op + 1 < size && event[op] === event[op + 1];
}

/** For the read half of a cas, returns its write half, which follows it immediately. Otherwise returns `op`. */
function lastHalf(sessions: Sessions, op: number): number {
  return isCasRead(sessions, op) ? op + 1 : op;
}

/**
 * Derives the constraints that every sequentially consistent order must respect, by applying these rules to each key
 * until a fixed point:
 * - A write that precedes a read of another write precedes that other write.
 * - A read precedes the writes that follow its source.
 * - A read of the initial value precedes every write.
 *
 * The two halves of a cas are always adjacent.
 *
 * Example: A runs write(x, 1), read(y) = null, and B runs write(y, 1), read(x) = null. By the third rule, each read
 * precedes the other session's write. With session order, that is a cycle.
 */
export function mustPrecede(sessions: Sessions, writes: WritesByKey, budget: Budget): Saturation {
  const entries = sessions.size * sessions.count;
  if (entries > budget.bytes / 4) {
    return {
      reason: `the clocks of ${sessions.size} operations and ${sessions.count} sessions need more memory than the budget allows`,
    };
  }
  const saturator = new Saturator(sessions, writes, new Int32Array(entries));
  let steps = 0;
  for (;;) {
    steps += sessions.size + saturator.edges.count;
    if (steps > budget.steps)
      return { reason: 'the budget ran out while it was worked out what must precede what' };
    if (!saturator.computeClocks()) return saturator.cycles();
    if (!saturator.extend()) return { edges: saturator.edges, clocks: saturator.clocks };
  }
}

class Saturator {
  readonly edges = new Edges();
  readonly clocks: Int32Array;
  private readonly sessions: Sessions;
  private readonly writes: WritesByKey;
  private readonly why: OrderConstraint['why'][] = [];
  private readonly read: number[] = [];

  constructor(sessions: Sessions, writes: WritesByKey, clocks: Int32Array) {
    this.sessions = sessions;
    this.writes = writes;
    this.clocks = clocks;
    const { size, key, writer } = sessions;
    const { keyStart, slotStart, writes: keyWrites } = writes;
    for (let op = 0; op < size; op++) {
      if (writer[op] !== INITIAL) continue;
      const last = lastHalf(sessions, op);
      for (let slot = keyStart[key[op]!]!; slot < keyStart[key[op]! + 1]!; slot++) {
        const first = keyWrites[slotStart[slot]!]!;
        if (first !== last) this.add(last, first, 'initial', op);
      }
    }
  }

  /** Recomputes the vector clocks. Returns false if the constraints have a cycle. */
  computeClocks(): boolean {
    const { size, count, start, session, writer } = this.sessions;
    const { clocks } = this;
    const graph = this.edges.graph(size);
    const pending = new Int32Array(size);
    const readers = new Edges();
    for (let e = 0; e < graph.to.length; e++) pending[graph.to[e]!]!++;
    for (let op = 0; op < size; op++) {
      if (op > start[session[op]!]!) pending[op]!++;
      if (writer[op] === INITIAL || writer[op] === op) continue;
      pending[op]!++;
      readers.add(writer[op]!, op);
    }
    const reads = readers.graph(size);
    clocks.fill(0);
    const ready: number[] = [];
    for (let op = 0; op < size; op++) if (pending[op] === 0) ready.push(op);
    let done = 0;
    const propagate = (from: number, to: number): void => {
      for (let s = 0; s < count; s++) {
        const entry = clocks[from * count + s]!;
        if (entry > clocks[to * count + s]!) clocks[to * count + s] = entry;
      }
      if (--pending[to]! === 0) ready.push(to);
    };
    for (let op = ready.pop(); op !== undefined; op = ready.pop()) {
      const s = session[op]!;
      done++;
      clocks[op * count + s] = op - start[s]! + 1;
      if (op + 1 < start[s + 1]!) propagate(op, op + 1);
      for (let e = graph.first[op]!; e < graph.first[op + 1]!; e++) propagate(op, graph.to[e]!);
      for (let e = reads.first[op]!; e < reads.first[op + 1]!; e++) propagate(op, reads.to[e]!);
    }
    return done === size;
  }

  /** Adds the edges that the current clocks imply. Returns whether there were any. */
  extend(): boolean {
    const { size, writer } = this.sessions;
    const before = this.edges.count;
    for (let op = 0; op < size; op++) {
      const write = writer[op]!;
      if (write === INITIAL || write === op) continue;
      this.compare(op, lastHalf(this.sessions, op), write);
    }
    return this.edges.count > before;
  }

  /** Adds the edges implied by `read` returning `write`. `last` is the read itself or, for a cas, its write half. */
  private compare(read: number, last: number, write: number): void {
    const { count, start, key } = this.sessions;
    const { keyStart, slotSession } = this.writes;
    const x = key[read]!;
    for (let slot = keyStart[x]!; slot < keyStart[x + 1]!; slot++) {
      const s = slotSession[slot]!;
      const visibleCount = this.clocks[last * count + s]!;
      const before = this.lastWrite(slot, start[s]! + visibleCount, last);
      if (before !== -1 && before !== write && !this.covers(write, before))
        this.add(before, write, 'overwritten', read);
      const after = this.firstAfter(slot, write);
      if (after !== -1 && after !== last && !this.covers(after, last))
        this.add(last, after, 'read-first', read);
    }
  }

  /** The last write in a slot below operation `bound` that isn't `except`, or -1. */
  private lastWrite(slot: number, bound: number, except: number): number {
    const { slotStart, writes } = this.writes;
    let index = lowerBound(writes, bound, slotStart[slot]!, slotStart[slot + 1]!);
    if (index > slotStart[slot]! && writes[index - 1] === except) index--;
    return index === slotStart[slot] ? -1 : writes[index - 1]!;
  }

  /** The first write in a slot that `write` must precede, or -1. */
  private firstAfter(slot: number, write: number): number {
    const { slotStart, writes } = this.writes;
    const index = firstIndex(
      slotStart[slot]!,
      slotStart[slot + 1]!,
      (i) => this.covers(writes[i]!, write) && writes[i] !== write,
    );
    return index === slotStart[slot + 1] ? -1 : writes[index]!;
  }

  private covers(b: number, a: number): boolean {
    const { session, start, count } = this.sessions;
    const s = session[a]!;
    return this.clocks[b * count + s]! > a - start[s]!;
  }

  private add(from: number, to: number, why: OrderConstraint['why'], read: number): void {
    const e = this.edges.add(from, to);
    this.why[e] = why;
    this.read[e] = read;
  }

  /** Finds short cycles, counting session-order edges as free. */
  cycles(): Cycles {
    const { size, session, writer } = this.sessions;
    const all = new Edges();
    for (let e = 0; e < this.edges.count; e++) all.add(this.edges.from[e]!, this.edges.to[e]!);
    for (let op = 0; op < size; op++) {
      if (op + 1 < size && session[op] === session[op + 1]) all.add(op, op + 1);
      if (writer[op] !== INITIAL && writer[op] !== op) all.add(writer[op]!, op);
    }
    const graph = all.graph(size);
    const components = cyclicComponents(graph).slice(0, MAX_CYCLES);
    const cycleIn = (component: readonly number[]) => this.cycleIn(all, graph, component);
    return { cycle: cycleIn(components[0] ?? []), all: () => components.map(cycleIn) };
  }

  private cycleIn(all: Edges, graph: Digraph, component: readonly number[]): OrderConstraint[] {
    const { session } = this.sessions;
    const isSession = (label: number): boolean =>
      label >= this.edges.count &&
      all.to[label] === all.from[label]! + 1 &&
      session[all.to[label]!] === session[all.from[label]!];
    const steps: OrderConstraint[] = [];
    for (const edge of shortCycle(graph, component, (e) => isSession(graph.label[e]!))) {
      const label = graph.label[edge]!;
      const last = steps[steps.length - 1];
      const from = all.from[label]!;
      const to = all.to[label]!;
      const why = isSession(label) ? 'session' : (this.why[label] ?? 'read');
      if (why === 'session' && last?.why === 'session') steps[steps.length - 1] = { ...last, to };
      else steps.push({ from, to, why, read: this.read[label] ?? -1 });
    }
    const [first] = steps;
    const last = steps[steps.length - 1];
    if (steps.length < 2 || first?.why !== 'session' || last?.why !== 'session') return steps;
    return [{ ...first, from: last.from }, ...steps.slice(1, -1)];
  }
}
