import type { History } from '../../../histories/history.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import { isFunctionTest, type TestSpec } from '../../core/spec/test-spec.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import { compare } from '../../findings/compare.ts';
import { anomaliesIn, failureOf } from '../../findings/failure.ts';
import { violationTime } from '../../report/violation-time.ts';
import { LATER, type Violation } from './violation.ts';

/** The spec that a run's branches use. */
export interface TrialSpec {
  readonly spec: TestSpec;
  /** Its duration as a fraction of the whole test's. */
  readonly cost: number;
}

/** A run with a violation. */
export interface FailedRun {
  readonly outcome: Pick<Outcome, 'spec' | 'verdicts' | 'faults'>;
  readonly history: History;
  /** When its traced servers were ready. The time limit counts from then. Default: 0. */
  readonly readyAt?: Nanos | undefined;
  /** Set if a shortened replay has not shown the violation. */
  readonly needsWholeRun?: boolean | undefined;
}

/**
 * Shortens a test so that branches end soon after the time of the violation. The test stays whole if the violation needs the
 * final reads.
 */
export function trialSpecOf(run: FailedRun, violation: Violation): TrialSpec {
  const { spec } = run.outcome;
  if (isFunctionTest(spec) || run.needsWholeRun) return { spec, cost: 1 };
  const { readyAt = 0 } = run;
  const failFast = spec.failFast || (spec.world === 'virtual' && isFirstAndOnlyKind(violation, run));
  const end = violation.shown + LATER;
  const timeLimit = end - readyAt;
  if (timeLimit <= 0 || timeLimit >= spec.timeLimit) return { spec: { ...spec, failFast }, cost: 1 };
  return {
    spec: { ...spec, failFast, timeLimit, recovery: 0, settle: 0 },
    cost: end / (readyAt + spec.timeLimit + spec.recovery + spec.settle),
  };
}

/** Whether no other violation of the run could end a fail-fast branch before this one shows. */
function isFirstAndOnlyKind(violation: Violation, { outcome, history }: FailedRun): boolean {
  return anomaliesIn(outcome.verdicts).every(
    (reported) =>
      compare(violation, failureOf(reported)) === 'same' &&
      violationTime(reported.anomaly, history) >= violation.shown,
  );
}
