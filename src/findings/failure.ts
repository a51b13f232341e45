import type { Anomaly, Verdict } from '../../checkers/checker.ts';
import type { Outcome } from '../core/spec/outcome.ts';
import { compare, type Signature } from './compare.ts';
import { formerKeysOf } from './former/ids.ts';
import { symptomKeyOf } from './symptom.ts';

/** The signature of one anomaly. Commands that examine one run, such as `momus shrink`, look for the same failure in other runs. */
export interface Failure extends Signature {
  readonly checker: string;
  readonly kind: string;
}

/** An anomaly, with the verdict that reports it. */
export interface Reported {
  readonly verdict: Verdict;
  readonly anomaly: Anomaly;
}

/** The anomalies that show a failure. */
export function anomaliesShowing(failure: Failure, verdicts: readonly Verdict[]): Reported[] {
  return anomaliesIn(verdicts).filter((reported) => compare(failure, failureOf(reported)) === 'same');
}

export function anomaliesIn(verdicts: readonly Verdict[]): Reported[] {
  return verdicts.flatMap((verdict) => verdict.anomalies.map((anomaly) => ({ verdict, anomaly })));
}

/** The failure of a run's first anomaly. Throws if there is none. */
export function firstFailureOf({ verdicts }: Pick<Outcome, 'verdicts'>): Failure {
  const [first] = anomaliesIn(verdicts);
  if (first === undefined) throw new Error('this run has no violation');
  return failureOf(first);
}

export function failureOf({ verdict, anomaly }: Reported): Failure {
  const { kind, error } = anomaly;
  // Ignore whether data is lost for good. Later reads show that, and a shortened run may end before them.
  const symptom = symptomKeyOf({ ...anomaly, loss: undefined }, verdict);
  const formerSymptoms = formerKeysOf({ anomalies: [anomaly] });
  return {
    symptom: isError(kind) && error === undefined ? undefined : symptom,
    ...(formerSymptoms.length > 0 && { formerSymptoms }),
    ...(anomaly.frames && {
      framelessSymptom: symptomKeyOf({ ...anomaly, frames: [] }, verdict),
    }),
    checker: verdict.checker,
    kind,
  };
}

/** Whether anomalies of this kind are errors of a test or program. */
export function isError(kind: string): boolean {
  return kind === 'failed' || kind === 'crashed';
}
