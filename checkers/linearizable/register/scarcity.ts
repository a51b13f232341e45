import type { Anomaly } from '../../checker.ts';
import { counterexample } from '../../glossary/guarantees.ts';
import { count, formatValue, keySuffix } from '../../history/describe.ts';
import { NEVER } from '../intervals.ts';
import { CAS, installs, READ, type RegisterOperations } from './encode.ts';

/**
 * Evidence that a value was written: operation `other` observed a different value, and operation `again`,
 * invoked after `other` completed, observed this one. A write of the value must take effect between the two.
 */
interface Reappearance {
  readonly other: number;
  readonly again: number;
}

/** Consecutive reappearances of a value that outnumber the operations that could have written it. */
interface Shortage {
  readonly reappearances: readonly Reappearance[];
  readonly writers: readonly number[];
}

/** Limit on distinct values × operations. Above it, counting would take longer than the search. */
const MAX_WORK = 20_000_000;

/**
 * Refutes linearizability by counting: finds a value that reappeared more often than it can have been
 * written. A search would try exponentially many placements of the pending writes to reach the same result.
 *
 * Example: write(1) and write(2) are each pending twice, and sequential reads return 2, 1, 2, 1, 2, 1.
 * Each change from 2 to 1 needs its own write(1). There are three changes, but only two such writes.
 *
 * `values` maps value ids to values. Returning undefined does not mean that the register is linearizable.
 */
export function scarceValue(ops: RegisterOperations, values: readonly unknown[]): Anomaly | undefined {
  const all = Array.from(ops.kind.keys());
  const observers = all.filter((op) => isObserver(ops, op));
  const observedIds = new Set(observers.map((op) => ops.value[op]!));
  if (observedIds.size * all.length > MAX_WORK) return undefined;
  observers.sort((a, b) => ops.ret[a]! - ops.ret[b]!);
  for (const id of observedIds) {
    const writers = all.filter((op) => installs(ops, op) === id);
    const shortage = findShortage(ops, findReappearances(ops, observers, id), writers);
    if (shortage !== undefined) return shortageAnomaly(ops, values[id], shortage);
  }
  return undefined;
}

/** Whether `op` is a successful read or compare-and-set, and so observed the value `ops.value[op]`. */
function isObserver({ kind, ret }: RegisterOperations, op: number): boolean {
  return ret[op] !== NEVER && (kind[op] === READ || kind[op] === CAS);
}

/**
 * Finds the longest sequence of non-overlapping reappearances of the value `id`. `observers` must be sorted
 * by completion, so that each greedy choice is the operation that completes first.
 */
function findReappearances(
  { call, ret, value }: RegisterOperations,
  observers: readonly number[],
  id: number,
): Reappearance[] {
  const reappearances: Reappearance[] = [];
  let lastCompletion = -1;
  let other: number | undefined;
  for (const op of observers) {
    if (call[op]! < lastCompletion) continue;
    if (other === undefined && value[op] !== id) {
      other = op;
      lastCompletion = ret[op]!;
    } else if (other !== undefined && value[op] === id) {
      reappearances.push({ other, again: op });
      other = undefined;
      lastCompletion = ret[op]!;
    }
  }
  return reappearances;
}

/**
 * Matches each reappearance with a distinct writer that overlaps it, choosing the writer that completes first
 * (Glover 1967). If a reappearance is left unmatched, returns the shortest run of reappearances that ends
 * with it and has too few writers.
 */
function findShortage(
  { call, ret }: RegisterOperations,
  reappearances: readonly Reappearance[],
  writers: readonly number[],
): Shortage | undefined {
  const unmatched = new Set(writers);
  for (const [last, { other, again }] of reappearances.entries()) {
    let match: number | undefined;
    for (const writer of unmatched) {
      // A writer that completed before this reappearance is also too early for all later ones.
      if (ret[writer]! < call[other]!) unmatched.delete(writer);
      else if (call[writer]! < ret[again]! && (match === undefined || ret[writer]! < ret[match]!))
        match = writer;
    }
    if (match !== undefined) {
      unmatched.delete(match);
      continue;
    }
    for (let first = last; first >= 0; first--) {
      const begin = call[reappearances[first]!.other]!;
      const overlapping = writers.filter((writer) => call[writer]! < ret[again]! && ret[writer]! > begin);
      const needed = last - first + 1;
      if (overlapping.length < needed)
        return { reappearances: reappearances.slice(first, last + 1), writers: overlapping };
    }
  }
  return undefined;
}

function shortageAnomaly(
  { key, call, ret }: RegisterOperations,
  value: unknown,
  { reappearances, writers }: Shortage,
): Anomaly {
  const message =
    `The register${keySuffix(key)} changed back to ${formatValue(value)} at least ${count(reappearances.length, 'time')}, ` +
    `but only ${count(writers.length, 'operation')} could have written that value in that period, including indeterminate operations.`;
  const involved = [...reappearances.flatMap(({ other, again }) => [other, again]), ...writers];
  const events = [...new Set(involved)].map((op) => (ret[op] === NEVER ? call[op]! : ret[op]!));
  return {
    kind: 'nonlinearizable',
    ...counterexample('nonlinearizable', message),
    ops: events.sort((a, b) => a - b),
    ...(key === undefined ? {} : { key }),
  };
}
