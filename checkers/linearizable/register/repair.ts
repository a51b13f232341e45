import { NEVER } from '../intervals.ts';
import { CAS, installs, READ, type RegisterOperations } from './encode.ts';

/** The result of trying one order. `stuck` is the first failed compare-and-set that does not fit, if nothing else is wrong. */
export type Attempt = 'valid' | 'invalid' | { readonly stuck: number };

/** Each attempt scans the whole register, so further attempts would cost more than a search. */
const MAX_ATTEMPTS = 60;

/** Number of recent writers whose values are tried for each failed compare-and-set. */
const NEAREST_WRITERS = 6;

/**
 * Tries to show, without a search, that a register is linearizable although some failed compare-and-sets do not fit
 * the first order tried. A result of false proves nothing.
 *
 * It guesses the value that a failed compare-and-set found, and replaces the operation with a read of that value. For
 * example, a failed cas(1, 2) that overlaps write(3) becomes read = 3. The read is a stronger constraint, so a
 * linearization of the modified history also linearizes the original.
 */
export function repairsToValid(
  original: RegisterOperations,
  attempt: (ops: RegisterOperations) => Attempt,
): boolean {
  const ops = { ...original, kind: original.kind.slice(), value: original.value.slice() };
  let result = attempt(ops);
  let attempts = 1;
  while (typeof result === 'object') {
    const { stuck } = result;
    const candidates = candidateValues(ops, stuck);
    ops.kind[stuck] = READ;
    result = 'invalid';
    for (const value of candidates) {
      if (attempts++ >= MAX_ATTEMPTS) return false;
      ops.value[stuck] = value;
      result = attempt(ops);
      if (result !== 'invalid') break;
    }
  }
  return result === 'valid';
}

/** Returns the values that a failed compare-and-set may have found, most likely first. Excludes its expected value. */
function candidateValues(ops: RegisterOperations, failed: number): number[] {
  const { kind, value, call, ret } = ops;
  const expected = value[failed]!;
  const observed = new Set<number>();
  const pendingValues: number[] = [];
  for (let i = 0; i < kind.length; i++) {
    if (ret[i] !== NEVER) continue;
    if (call[i]! < ret[failed]! && (kind[i] !== CAS || value[i] === expected))
      pendingValues.push(installs(ops, i));
  }
  const pendingSet = new Set(pendingValues);
  for (let i = 0; i < kind.length; i++) {
    if ((kind[i] === READ || kind[i] === CAS) && pendingSet.has(value[i]!)) observed.add(value[i]!);
  }
  const nearest: number[] = [];
  let last = failed;
  while (last + 1 < kind.length && call[last + 1]! < ret[failed]!) last++;
  for (let i = last; i >= 0 && nearest.length < NEAREST_WRITERS; i--) {
    if (installs(ops, i) >= 0) nearest.push(installs(ops, i));
  }
  // Pending writes of unobserved values are interchangeable, so the latest is enough.
  const unobserved = pendingValues.filter((id) => !observed.has(id)).slice(-1);
  return [...new Set([...nearest, ...unobserved])].filter((id) => id >= 0 && id !== expected);
}
