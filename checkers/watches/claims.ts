import type {
  BatchRequest,
  BatchResult,
  RevisionedResult,
  ScanRequest,
  ScanResult,
} from '../../histories/watch-operations.ts';
import type { Operation } from '../history/operations.ts';
import type { Claim } from './key-states.ts';
import { requestedBy, revisionOf, writesMadeBy } from './writes.ts';

/** Returns the revision that a `get` or a `scan` requested. Returns null for the current revision, and for other functions. */
export function requestedRevision({ f, argument }: Operation): number | null {
  if (f === 'scan') return (argument as ScanRequest).at ?? null;
  return f === 'get' && typeof argument === 'number' ? argument : null;
}

/**
 * Returns what the result of an acknowledged operation claims about the state of keys. `keys` lists every key that was
 * ever changed.
 */
export function claimsOf(op: Operation, keys: readonly string[]): Claim[] {
  const revision = requestedRevision(op) ?? revisionOf(op);
  if (op.f === 'get') {
    const { value = null, modified, version } = op.result as RevisionedResult;
    return [{ key: String(op.key), revision, value, modified, version }];
  }
  return op.f === 'scan' ? claimsOfScan(op.result as ScanResult, revision, keys) : claimsOfWrite(op);
}

function claimsOfScan({ count, entries }: ScanResult, revision: number, keys: readonly string[]): Claim[] {
  const returned = new Set(entries.map(([key]) => key));
  const last = entries.at(-1)?.[0] ?? '';
  const absent = keys.filter((key) => !returned.has(key) && (count === entries.length || key < last));
  return [
    ...entries.map(([key, value, modified, version]) => ({ key, revision, value, modified, version })),
    ...absent.map((key) => ({ key, revision, exists: false })),
  ];
}

/** A write makes claims too: its guard and its deletions reveal the state just before it. */
function claimsOfWrite(op: Operation): Claim[] {
  const changes = writesMadeBy(op);
  const revision = revisionOf(op) - (changes.length > 0 ? 1 : 0);
  const claims: Claim[] = [];
  const guard = op.f === 'batch' ? (op.argument as BatchRequest).guard : undefined;
  if (guard !== undefined) {
    const [key, modified] = guard;
    if (!(op.result as BatchResult).succeeded) return [{ key, revision, notModified: modified }];
    claims.push({ key, revision, modified });
  }
  for (const [key, value] of requestedBy(op))
    if (value === null) claims.push({ key, revision, exists: changes.some(([changed]) => changed === key) });
  return claims;
}
