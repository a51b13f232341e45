import type { Anomaly, Verdict } from '../../../checkers/checker.ts';
import { propertyOf } from '../../../checkers/glossary/anomalies.ts';
import { exactSpansOf } from '../../../checkers/history/fault-spans.ts';
import type { History } from '../../../histories/history.ts';
import { INFO } from '../../../histories/op.ts';
import { type Nanos, SECOND } from '../../core/world/nanos.ts';
import { anomaliesShowing, type Failure, firstFailureOf } from '../../findings/failure.ts';
import { decisiveEvents } from '../../report/decisive-events.ts';
import { lostWriteOf } from '../../report/lost-write.ts';
import { crashesFirst, eventOf, violationTime } from '../../report/violation-time.ts';

/** The violation whose cause is being searched for. */
export interface Violation extends Failure {
  /** The start of the operation whose completion revealed the violation. */
  readonly begun: Nanos;
  /** The time at which the counterexample was complete, ignoring final reads. */
  readonly complete: Nanos;
  /** The time of the violation, as reports give it. A write may be lost long after it was acknowledged. */
  readonly shown: Nanos;
  /**
   * The time at which clients first saw wrong results: `shown` without the wait for timeouts, or the first read that missed a lost write.
   */
  readonly noticed: Nanos;
  /** The last time at which a fault can have caused it. */
  readonly latestCause: Nanos;
  readonly anomaly: Anomaly;
  /** The time window in which another run's counterexample must complete to count as the same violation. `after` is exclusive. */
  readonly period: { readonly after: Nanos; readonly until: Nanos };
}

/** How much later a branch may show the violation and still match, since the operations that reveal it are random. */
export const LATER: Nanos = 2 * SECOND;

/**
 * The violation that a run's reports show first. If `readsAreCurrent`, the first read that misses a lost write is a violation already.
 * Otherwise that read may only be stale, and a later fault may destroy the write.
 */
export function violationOf(
  verdicts: readonly Verdict[],
  history: History,
  readsAreCurrent = false,
): Violation {
  const failure = firstFailureOf({ verdicts: verdicts.toSorted(crashesFirst) });
  const counterexamples = counterexamplesOf(failure, verdicts, history);
  const first = counterexamples[0]!;
  // Much earlier violations of the same kind have their own causes.
  const earlier = counterexamples
    .map(({ complete }) => complete)
    .filter((time) => time < first.complete - LATER);
  const until = isFinalCheck(first.anomaly, history) ? Number.POSITIVE_INFINITY : first.complete + LATER;
  const evident = evidentAt(first.anomaly, history) ?? first.shown;
  const noticed = Math.min(evident, lostWriteOf(first.anomaly, history)?.missed ?? evident);
  const period = { after: Math.max(-1, ...earlier), until };
  return { ...failure, ...first, noticed, latestCause: readsAreCurrent ? noticed : evident, period };
}

/** When a counterexample of operations was complete. An indeterminate operation counts from its start, since its timeout shows nothing. */
function evidentAt(anomaly: Anomaly, history: History): Nanos | undefined {
  const { kind, ops, observations } = anomaly;
  if (ops.length === 0 || observations || eventOf(anomaly, history) !== undefined) return undefined;
  if (propertyOf(kind) === 'liveness') return undefined;
  const decisive = ops.map((i) => {
    const [begin, end] = [Math.min(i, history.pair[i]!), Math.max(i, history.pair[i]!)];
    return history.time[history.type[end] === INFO && begin >= 0 ? begin : end]!;
  });
  return decisive.reduce((last, time) => Math.max(last, time));
}

/**
 * Whether the violation is a check that never held and that failed after the last fault. In a branch, it can occur at any
 * later time.
 */
function isFinalCheck(anomaly: Anomaly, history: History): boolean {
  const event = eventOf(anomaly, history);
  if (event === undefined || anomaly.kind === 'crashed' || anomaly.since) return false;
  return exactSpansOf(history).every(({ to }) => to < event);
}

/** Whether a branch shows the same violation, as opposed to an independent one at another time. */
export function showsSameViolation(
  violation: Violation,
  verdicts: readonly Verdict[],
  history: History,
): boolean {
  const { after, until } = violation.period;
  return counterexamplesOf(violation, verdicts, history).some(
    ({ complete }) => complete > after && complete <= until,
  );
}

function counterexamplesOf(failure: Failure, verdicts: readonly Verdict[], history: History) {
  return anomaliesShowing(failure, verdicts).map(({ anomaly }) => ({
    anomaly,
    ...counterexampleTimes(anomaly, history),
  }));
}

function counterexampleTimes(anomaly: Anomaly, history: History) {
  const { ops } = anomaly;
  const shown = violationTime(anomaly, history);
  // For a failed check or a crash, the listed operations are only context.
  if (ops.length === 0 || eventOf({ ops }, history) !== undefined)
    return { begun: shown, complete: shown, shown };
  const endOf = (i: number) => history.time[Math.max(i, history.pair[i]!)]!;
  const complete = Math.max(...decisiveEvents(anomaly, history).map(endOf));
  const last = ops.find((i) => endOf(i) === shown)!;
  const begun = Math.min(history.time[last]!, history.time[history.pair[last]!] ?? Number.POSITIVE_INFINITY);
  return { begun, complete, shown };
}
