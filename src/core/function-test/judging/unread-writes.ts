import { isObservation, writes } from '../../../../checkers/any-run/reads.ts';
import { lastRepair } from '../../../../checkers/any-run/unverified-writes.ts';
import { blindSpot } from '../../../../checkers/blind-spot.ts';
import type { BlindSpot } from '../../../../checkers/checker.ts';
import { identity } from '../../../../checkers/history/identity.ts';
import { type Operation, operationsOf } from '../../../../checkers/history/operations.ts';
import type { History } from '../../../../histories/history.ts';

/** Operation names that suggest a write, in addition to the names that the built-in checkers know. */
const WRITE_NAME = /^(put|set|insert|store|save|update|upsert)(?![a-z])/i;

/**
 * Reports acknowledged writes whose loss no checker could notice. It covers two cases that `unverifiedWrites`
 * does not: the test never reads, or it writes after its last reads. A mixed workload always ends with a few
 * unread writes, so they are reported only if they make up at least half of all writes.
 */
export function unreadWrites(history: History): BlindSpot[] {
  const all = operationsOf(history);
  const succeeded = all.filter(({ outcome }) => outcome === 'ok');
  const reads = succeeded.filter(({ f }) => isObservation(f));
  const written = succeeded.filter(isWrite);
  if (written.length === 0) return [];
  if (!all.some(({ f }) => isObservation(f))) {
    const repaired = lastRepair(history);
    const later = succeeded.filter(({ begin }) => begin > repaired);
    const isBlind = written[0]!.begin < repaired && later.length > 0 && later.every(showsNothing);
    return isBlind
      ? [unverified('only writes succeeded after the last fault, so no acknowledged write was verified')]
      : [];
  }
  const lastRead = new Map(reads.map(({ key, begin }) => [key, begin]));
  // An operation without a key may write or return any key.
  const readOf = ({ key }: Operation) => (key === undefined ? reads.at(-1)?.begin : lastRead.get(key)) ?? -1;
  const unread = written.filter((op) => Math.max(readOf(op), lastRead.get(undefined) ?? -1) < op.end).length;
  if (reads.length === 0 || 2 * unread < written.length) return [];
  return [unverified(`${unread} of ${written.length} acknowledged writes had no later read`)];
}

function unverified(text: string): BlindSpot {
  return blindSpot('unverified-writes', text);
}

function isWrite({ f, argument }: Operation): boolean {
  return f !== 'txn' && (writes({ f, argument }) || WRITE_NAME.test(f));
}

/** Whether an operation is a write whose result says nothing about earlier writes. */
function showsNothing(op: Operation): boolean {
  return isWrite(op) && op.f !== 'cas' && identity(op.result) === identity(op.argument);
}
