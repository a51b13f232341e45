import { firstIndex } from '../../src/core/binary-search.ts';
import type { Constraint, Order } from './view-constraints.ts';

/**
 * One step of a counterexample: `from` must precede `to` in the view, because `read` returned `to` after `from` was
 * applied.
 */
export interface ViewStep extends Applied {
  readonly from: number;
  readonly to: number;
  readonly read: number;
}

/** Evidence that an operation had to be applied before a read. */
export interface Applied {
  /** The session's first read that the operation precedes in the base order, if the base order alone is sufficient evidence. */
  readonly shownBy: number | undefined;
  /** Otherwise, a chain of constraints that leads from the operation to the read. */
  readonly because: readonly ViewStep[];
}

/** Above this many constraints, the search for an explanation is skipped. */
const MAX_SEARCHED = 5000;

/** Whether `a` comes before `b`, or is `b`. */
export function covers(order: Order, b: number, a: number): boolean {
  const { session, start } = order.sessions;
  const s = session[a]!;
  return order.known(b, s) > a - start[s]!;
}

/**
 * Explains why `op` had to be applied before `read`. `reads` are the session's reads; `constraints` come from reads
 * after `read`.
 */
export function whyApplied(
  order: Order,
  constraints: readonly Constraint[],
  reads: Int32Array,
  op: number,
  read: number,
): Applied {
  if (covers(order, read, op)) return { shownBy: firstReadAfter(order, reads, op), because: [] };
  const chain = shortestChain(order, constraints.length > MAX_SEARCHED ? [] : constraints, op, read);
  return {
    shownBy: undefined,
    because: chain.map((link) => stepOf(order, constraints, reads, link.constraint, link.from)),
  };
}

/** Converts a constraint to a step, with the evidence that `from` was applied before the constraint's read. */
export function stepOf(
  order: Order,
  constraints: readonly Constraint[],
  reads: Int32Array,
  constraint: Constraint,
  from: number,
): ViewStep {
  const { write, read, at } = constraint;
  const later = constraints.filter((other) => other.at > at);
  return { from, to: write, read, ...whyApplied(order, later, reads, from, read) };
}

interface Link {
  readonly constraint: Constraint;
  /** The write that the constraint orders first. It is, or follows, the write of the previous link. */
  readonly from: number;
  readonly before: Link | undefined;
}

/** Breadth-first search for a chain of constraints from `op` to a write that precedes `read` in the base order. */
function shortestChain(order: Order, constraints: readonly Constraint[], op: number, read: number): Link[] {
  const unvisited = new Set(constraints);
  let level: (Link | undefined)[] = [undefined];
  while (level.length > 0) {
    const next: Link[] = [];
    for (const before of level) {
      const target = before?.constraint.write ?? op;
      for (const constraint of unvisited) {
        const from = constraint.earlier.find((earlier) => covers(order, earlier, target));
        if (from === undefined) continue;
        const link = { constraint, from, before };
        if (covers(order, read, constraint.write)) return chainTo(link);
        unvisited.delete(constraint);
        next.push(link);
      }
    }
    level = next;
  }
  return [];
}

function chainTo(last: Link): Link[] {
  const chain: Link[] = [];
  for (let link: Link | undefined = last; link !== undefined; link = link.before) chain.unshift(link);
  return chain;
}

/** Returns the first of `reads` that `op` precedes in the base order. */
function firstReadAfter(order: Order, reads: Int32Array, op: number): number | undefined {
  const first = firstIndex(0, reads.length, (i) => covers(order, reads[i]!, op));
  return reads[first];
}
