import type { Anomaly, Verdict } from '../../checkers/checker.ts';
import type { Outcome } from '../core/spec/outcome.ts';
import { formerKeysOf, symptomKeyOf } from './symptom.ts';

/** A failure that other runs may show too. */
export interface Failure {
  /** See `Symptom.key`. Undefined for the errors that releases up to 0.3.0 stored, since they lack the fields for it. */
  readonly symptom: string | undefined;
  /** For a crash: its symptoms in runs of earlier releases, and in real time, where its frames are unknown. */
  readonly formerSymptoms?: readonly string[] | undefined;
  readonly framelessSymptom?: string | undefined;
  readonly checker: string;
  /** The kind of the anomaly. */
  readonly kind: string;
}

/** An anomaly, with the verdict that reports it. */
export interface Reported {
  readonly verdict: Verdict;
  readonly anomaly: Anomaly;
}

/**
 * Whether `seen` has every field that `wanted` specifies. A campaign specifies only the symptom, which also identifies a finding.
 * Commands that examine one run, such as `momus shrink`, also specify the checker and the kind of anomaly.
 */
export function isSameFailure(wanted: Partial<Failure>, seen: Partial<Failure>): boolean {
  const hasSymptom =
    [undefined, seen.symptom, ...(seen.formerSymptoms ?? []), seen.framelessSymptom].includes(
      wanted.symptom,
    ) ||
    (seen.symptom !== undefined && seen.symptom === wanted.framelessSymptom);
  return (
    hasSymptom &&
    (['checker', 'kind'] as const).every(
      (field) => wanted[field] === undefined || wanted[field] === seen[field],
    )
  );
}

/** The anomalies that show a failure. */
export function anomaliesShowing(failure: Failure, verdicts: readonly Verdict[]): Reported[] {
  return anomaliesIn(verdicts).filter((reported) => isSameFailure(failure, failureOf(reported)));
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
