import type { History } from '../../histories/history.ts';
import { INVOKE, NEMESIS, OK } from '../../histories/op.ts';
import { isAnswer } from '../../histories/rejections.ts';
import { blindSpot } from '../blind-spot.ts';
import type { BlindSpot } from '../checker.ts';
import { faultsOf } from '../history/fault-spans.ts';
import { permanentlyKilledNode } from '../history/faulty-nodes.ts';
import { CommonErrors } from './common-errors.ts';
import { INVARIANT_EVENT, type InvariantRecord } from './promises.ts';
import { isObservation } from './reads.ts';

/**
 * Reports a run in which more than half of the operations failed or timed out. An expected rejection, such as
 * a `cas` mismatch, does not count as a failure. Polls of `eventually` and operations after a permanent kill
 * are ignored.
 *
 * With `excusesFaults`, the run is reported only if most operations between the faults failed too. Nemeses
 * keep a correct system unavailable for much of a run, and its quick rejections then outnumber the successes.
 */
export function mostlyFailed(history: History, excusesFaults = false): BlindSpot[] {
  const polls = pollsOfEventually(history);
  const operations: number[] = [];
  for (let i = 0; i < history.length && permanentlyKilledNode(history, i) === undefined; i++)
    if (
      history.type[i] === INVOKE &&
      history.process[i] !== NEMESIS &&
      history.pair[i]! >= 0 &&
      !polls.has(i)
    )
      operations.push(i);
  const failed = operations.filter((i) => hasFailed(history, i));
  if (2 * failed.length <= operations.length) return [];
  if (excusesFaults) {
    const isFaultFree = faultFreePredicate(history);
    if (2 * failed.filter(isFaultFree).length <= operations.filter(isFaultFree).length) return [];
  }
  const errors = new CommonErrors();
  for (const i of failed) errors.add(history, i);
  const text = `${failed.length} of ${operations.length} operations failed; ${errors.describe()}`;
  return [blindSpot('failed-operations', text)];
}

/**
 * Finds the failed reads and assertions directly before a successful `eventually`. These are polls: the test expected
 * them to fail for a while.
 */
function pollsOfEventually(history: History): Set<number> {
  const polls = new Set<number>();
  let recentFailures: number[] = [];
  /**
   * Reads that have succeeded. If such a read fails later, the wait began after it, and the earlier failures were not
   * polls.
   */
  const succeededReads = new Set<string>();
  for (let i = 0; i < history.length; i++) {
    const [f, end] = [history.fName(i), history.pair[i]!];
    if (history.process[i] === NEMESIS) {
      const invariant = f === INVARIANT_EVENT ? (history.value(i) as InvariantRecord) : undefined;
      if (invariant?.promise === 'eventually' && invariant.held)
        for (const poll of recentFailures.splice(0)) polls.add(poll);
    } else if (history.type[i] === INVOKE && end >= 0) {
      const read = `${f} ${history.key(i)}`;
      const isOk = history.type[end] === OK;
      const isPoll = isObservation(f) || history.error(end) === 'ERR_ASSERTION';
      const isRetry = isOk && recentFailures.length > 0 && history.fName(recentFailures.at(-1)!) === f;
      if (!(isPoll || isRetry) || (!isOk && succeededReads.has(read))) {
        recentFailures = [];
        succeededReads.clear();
      }
      if (isOk) succeededReads.add(read);
      else if (isPoll) recentFailures.push(i);
    }
  }
  return polls;
}

function hasFailed(history: History, invocation: number): boolean {
  const end = history.pair[invocation]!;
  return history.type[end] !== OK && !isAnswer(history.op(end));
}

/** Time in ns after a repair during which a system may still be electing a leader or replaying its log. */
const RECOVERY_TIME = 2e9;

/** Returns a predicate for operations that overlap neither a fault nor its recovery. Clock faults are ignored. */
function faultFreePredicate(history: History): (invocation: number) => boolean {
  const spans = faultsOf(history).spans.filter(({ kind }) => !kind.startsWith('clock/'));
  const { time, pair } = history;
  return (i) => spans.every(({ begin, end }) => time[pair[i]!]! < begin || time[i]! > end + RECOVERY_TIME);
}
