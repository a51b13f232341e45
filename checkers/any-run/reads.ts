import type { Operation } from '../history/operations.ts';

/** The values that a successful operation read: the result of a `read`, or of each `r` in a `txn`. */
export function valuesRead({ f, result }: Pick<Operation, 'f' | 'result'>): unknown[] {
  if (f === 'read') return [result];
  if (f !== 'txn' || !Array.isArray(result)) return [];
  return result.filter((micro) => Array.isArray(micro) && micro[0] === 'r').map((micro) => micro[2]);
}

/** Whether a read returned data. An object that was never written reads as null or as an empty list. */
export function hasData(value: unknown): boolean {
  return value !== null && value !== undefined && !(Array.isArray(value) && value.length === 0);
}

const WRITES = ['write', 'add', 'append', 'cas'];

/** Whether an operation writes data that later reads can observe. */
export function writes({ f, argument }: Pick<Operation, 'f' | 'argument'>): boolean {
  if (WRITES.includes(f)) return true;
  if (f !== 'txn' || !Array.isArray(argument)) return false;
  return argument.some((micro) => Array.isArray(micro) && (micro[0] === 'w' || micro[0] === 'append'));
}

const READ_NAME =
  /^(r|read|get|fetch|list|log|poll|scan|find|query|select|lookup|contains|has|exists|final)(?![a-z])(?!.?[aA]nd|.?[oO]r[A-Z_ -]|.?[aA]dd\b)/;

/** Whether the name of an operation says that it only reads: `read`, `getBalance`, `GET /orders`, but not `getAndSet`. */
export function isReadName(f: string): boolean {
  return READ_NAME.test(f.replace(/^[A-Z_]+(?![a-z])|^[A-Z]/, (word) => word.toLowerCase()));
}

/** Whether an operation with this name reveals which earlier writes survived: a read, or the drain of a queue. */
export function isObservation(f: string): boolean {
  return isReadName(f) || /^drain(?![a-z])/.test(f);
}

/** Whether an invocation only reads. A transaction does if all of its steps do. */
export function isReadOnly({ f, value }: { readonly f: string; readonly value: unknown }): boolean {
  return f === 'txn' && Array.isArray(value)
    ? value.every((step) => isReadName(String(step?.[0])))
    : isReadName(f);
}
