// A read of a missing register must return null. Some clients fail it instead, and no checker judges a failed read.

import type { History } from '../../histories/history.ts';
import { FAIL, INVOKE, NEMESIS, OK } from '../../histories/op.ts';
import { blindSpot } from '../blind-spot.ts';
import type { BlindSpot } from '../checker.ts';
import { formatValue } from '../history/describe.ts';

/** The words by which an error says that a key has no value. */
export const MISSING_KEY = /not.?found|no.?such|no.?key|missing|n[o']t.?exist|\b404\b/i;

export const RETURN_NULL = 'a read of a missing key must return null';

interface Register {
  /** Since this event, the register has certainly had a value. */
  storedSince: number;
  /** The event by which all its deletions so far have ended. One with an unknown outcome never ends. */
  deletedUntil: number;
}

/**
 * Maps the invocation of each read that failed like that of a missing key to whether the key certainly had a value. It is empty if some
 * read returned null, since those errors then mean something else.
 */
export function readsOfMissingKeys(history: History): Map<number, boolean> {
  const reads = new Map<number, boolean>();
  const registers = new Map<unknown, Register>();
  const { type, pair, process } = history;
  if (history.fCode('write') < 0 && history.fCode('cas') < 0) return reads;
  for (let i = 0; i < history.length; i++) {
    const other = pair[i]!;
    if (process[i] === NEMESIS) continue;
    const [f, key] = [history.fName(i), history.key(i)];
    if (key === undefined) continue;
    const register = registers.get(key) ?? { storedSince: Number.POSITIVE_INFINITY, deletedUntil: -1 };
    registers.set(key, register);
    if (type[i] === INVOKE) {
      if (!mayDelete(f, history.value(i)) || type[other] === FAIL) continue;
      register.storedSince = Number.POSITIVE_INFINITY;
      register.deletedUntil = Math.max(register.deletedUntil, type[other] === OK ? other : history.length);
    } else if (f === 'read') {
      if (type[i] === OK && history.value(i) === null) return new Map();
      if (type[i] === FAIL && MISSING_KEY.test(history.op(i).error ?? ''))
        reads.set(other, register.storedSince < other);
    } else if (type[i] === OK && (f === 'write' || f === 'cas') && other > register.deletedUntil)
      register.storedSince = Math.min(register.storedSince, i);
  }
  return reads;
}

/** A test may give its deletions any name, or write null. */
function mayDelete(f: string, value: unknown): boolean {
  if (f === 'write') return value === null;
  return f === 'cas' ? Array.isArray(value) && value[1] === null : f !== 'read';
}

/** Reports the first failed read that may have shown a lost key. */
export function unjudgedLosses(history: History): BlindSpot[] {
  const [read] = [...readsOfMissingKeys(history)].find(([, isStored]) => isStored) ?? [];
  if (read === undefined) return [];
  const { key, error } = history.op(history.pair[read]!);
  const text = `a read of the key ${formatValue(key)} failed with ${formatValue(error)} after an acknowledged write, which may be a loss; ${RETURN_NULL}`;
  return [blindSpot('missing-result:read', text)];
}
