import type { BatchRequest, BatchResult, RevisionedResult } from '../../histories/watch-operations.ts';
import type { Operation } from '../history/operations.ts';

/** A key with its new value; null deletes the key. */
export type Write = readonly [key: string, value: unknown];

type Performed = Pick<Operation, 'f' | 'key' | 'argument' | 'result' | 'outcome'>;

/** The functions whose result includes the store's revision. */
export const REVISED = ['put', 'delete', 'batch', 'get', 'scan'];

/** The store's revision in the result of an acknowledged operation. */
export function revisionOf({ result }: Operation): number {
  return (result as RevisionedResult).revision;
}

/** The writes that an operation requested. */
export function requestedBy({ f, key, argument }: Performed): readonly Write[] {
  if (f === 'put') return [[String(key), (argument as RevisionedResult | null)?.value]];
  if (f === 'delete') return [[String(key), null]];
  return f === 'batch' ? (argument as BatchRequest).writes : [];
}

/** The changes that an operation made or, if its outcome is unknown, may have made. */
export function writesMadeBy(op: Performed): readonly Write[] {
  const writes = op.outcome === 'fail' ? [] : requestedBy(op);
  if (op.outcome !== 'ok' || op.f === 'put' || writes.length === 0) return writes;
  if (op.f === 'delete') return (op.result as RevisionedResult).deleted ? writes : [];
  const { succeeded, deleted } = op.result as BatchResult;
  return succeeded ? writes.filter(([key, value]) => value !== null || deleted.includes(key)) : [];
}

/** A map key that is equal for equal writes. */
export function idOf(key: string, value: unknown): string {
  return JSON.stringify([key, value]);
}
