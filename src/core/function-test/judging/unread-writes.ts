import { isObservation, writes } from '../../../../checkers/any-run/reads.ts';
import { faultsOf } from '../../../../checkers/history/fault-spans.ts';
import { operationsOf } from '../../../../checkers/history/operations.ts';
import type { History } from '../../../../histories/history.ts';

/** Faults after which only a read shows whether acknowledged data is still there. */
const DESTROYING: readonly string[] = ['process/kill', 'disk/lose-unsynced'];

/**
 * Describes, as blind spots, acknowledged writes whose loss no checker could notice because nothing read after them. A mixed workload ends with a few
 * such writes, so they count only if they are at least half of all writes, or if nothing read after the last crash.
 */
export function unreadWrites(history: History): string[] {
  const succeeded = operationsOf(history).filter(({ outcome }) => outcome === 'ok');
  const reads = succeeded.filter(({ f }) => isObservation(f));
  const written = succeeded.filter(({ f, argument }) => f !== 'txn' && writes({ f, argument }));
  if (reads.length === 0 || written.length === 0) return [];
  const lastRead = new Map(reads.map(({ key, begin }) => [key, begin]));
  // A read without a key may return all keys.
  const isUnread = ({ key, end }: (typeof written)[number]) =>
    Math.max(lastRead.get(key) ?? -1, lastRead.get(undefined) ?? -1) < end;
  const unread = written.filter(isUnread).length;
  if (2 * unread >= written.length)
    return [`${unread} of ${written.length} acknowledged writes had no later read`];
  const crash = faultsOf(history).spans.findLast(({ kind }) => DESTROYING.includes(kind));
  const isUnverified =
    crash !== undefined && reads.at(-1)!.begin < crash.from && written[0]!.end < crash.from;
  return isUnverified ? ['no read succeeded after the last repair'] : [];
}
