import { NEVER } from '../intervals.ts';
import { CAS, installs, READ, type RegisterOperations } from './encode.ts';

/** The result of trying one order: the first failed compare-and-set that does not fit into it, if that is the only obstacle. */
export type Attempt = 'valid' | 'invalid' | { readonly stuck: number };

/** Each attempt reads the whole register, so more of them would cost more than a search. */
const MAX_ATTEMPTS = 60;

/** Completed writers whose values are tried for one failed compare-and-set. */
const NEAREST_WRITERS = 6;

/**
 * Tries to show without a search that a register is linearizable, when some failed compare-and-sets do not fit into the
 * order that was tried. It guesses the value that such an operation found, and replaces the operation by a read of that
 * value. The read is a stronger constraint, so a linearization of the result is also one of the original. False proves nothing.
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
    const candidates = valuesFound(ops, stuck);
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

/** The values that a failed compare-and-set may have found, the likeliest first; never the value that it expected. */
function valuesFound(ops: RegisterOperations, failed: number): number[] {
  const { kind, value, call, ret } = ops;
  const expected = value[failed]!;
  const seen = new Set<number>();
  const pendingValues: number[] = [];
  for (let i = 0; i < kind.length; i++) {
    if (ret[i] !== NEVER) continue;
    if (call[i]! < ret[failed]! && (kind[i] !== CAS || value[i] === expected))
      pendingValues.push(installs(ops, i));
  }
  const wanted = new Set(pendingValues);
  for (let i = 0; i < kind.length; i++) {
    if ((kind[i] === READ || kind[i] === CAS) && wanted.has(value[i]!)) seen.add(value[i]!);
  }
  const nearest: number[] = [];
  let last = failed;
  while (last + 1 < kind.length && call[last + 1]! < ret[failed]!) last++;
  for (let i = last; i >= 0 && nearest.length < NEAREST_WRITERS; i--) {
    if (installs(ops, i) >= 0) nearest.push(installs(ops, i));
  }
  // Pending writes of unobserved values are interchangeable, so the latest is enough.
  const unseen = pendingValues.filter((id) => !seen.has(id)).slice(-1);
  return [...new Set([...nearest, ...unseen])].filter((id) => id >= 0 && id !== expected);
}
