import type { BlindSpotKind } from '../../../checkers/glossary/blind-spots.ts';
import { blindSpotsOf } from '../../core/spec/blind-spots.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import type { PastFailure } from '../../core/spec/past-failure.ts';
import { anomaliesIn, failureOf, isError, isSameFailure } from '../../findings/compare.ts';
import { faultName, isDamage } from '../../findings/fault-names.ts';
import { ISOLATION, keyAfter } from '../../findings/symptom.ts';
import type { RunResult } from '../../run/pool/run-task.ts';

/** The fields that identify a saved bug. */
export type SavedBug = Pick<PastFailure, 'anomalies' | 'errors'>;

/** The normalized errors of a run's crashes and failed assertions, which their anomaly kind does not tell apart. */
export function errorsOf({ verdicts }: Pick<Outcome, 'verdicts'>): string[] | undefined {
  const errors = anomaliesIn(verdicts)
    .filter(({ anomaly }) => isError(anomaly.kind))
    .flatMap((reported) => failureOf(reported).symptom ?? []);
  return errors.length === 0 ? undefined : [...new Set(errors)];
}

/** Removes the crashes that are not among these symptoms, unless nothing would remain. */
export function withoutOtherCrashes<Run extends Pick<Outcome, 'verdicts'>>(
  run: Run,
  symptoms: readonly string[],
): Run {
  const verdicts = run.verdicts.flatMap((verdict) => {
    const anomalies = verdict.anomalies.filter(
      (anomaly) =>
        anomaly.kind !== 'crashed' ||
        symptoms.some((symptom) => isSameFailure({ symptom }, failureOf({ verdict, anomaly }))),
    );
    return anomalies.length === 0 && verdict.anomalies.length > 0 ? [] : { ...verdict, anomalies };
  });
  return anomaliesIn(verdicts).length === 0 ? run : { ...run, verdicts };
}

/** Removes the crashes that are known not to be the saved bug. */
export function focusedOn<Run extends Pick<Outcome, 'verdicts'>>(
  run: Run,
  { anomalies, errors }: SavedBug,
): Run {
  return errors === undefined && anomalies.includes('crashed') ? run : withoutOtherCrashes(run, errors ?? []);
}

/** Whether a run has a symptom of the saved bug. Without saved anomalies, any violation counts. */
export function showsBug(result: RunResult, bug: SavedBug): boolean {
  if (result.state !== 'judged' || result.outcome.valid !== false) return false;
  const hasDamage = Object.keys(result.judged.injected).some((kind) => isDamage(faultName(kind, {}) ?? ''));
  return hasBug(result.outcome, bug, hasDamage);
}

/** Like `showsBug`, for an outcome. `hasDamage` means that a fault such as a kill has destroyed state. */
export function hasBug(
  { valid, verdicts }: Outcome,
  { anomalies, errors }: SavedBug,
  hasDamage = false,
): boolean {
  if (valid !== false) return false;
  if (anomalies.length === 0) return true;
  return anomaliesIn(verdicts).some(({ verdict, anomaly }) => {
    const seen = failureOf({ verdict, anomaly });
    if (anomalies.includes(seen.kind))
      return !isError(seen.kind) || (errors?.some((symptom) => isSameFailure({ symptom }, seen)) ?? true);
    if (seen.symptom === undefined || seen.symptom === ISOLATION) return false;
    // Stale or lost data appears as several kinds, depending on the operations that observe it. They are one finding.
    const keyOf = (kind: string) =>
      keyAfter(
        { key: failureOf({ verdict, anomaly: { ...anomaly, kind } }).symptom ?? '' },
        hasDamage || anomaly.loss !== undefined,
      );
    return anomalies.some((kind) => keyOf(kind) === keyOf(seen.kind));
  });
}

/** The blind spots of a run that had no chance to show a bug. */
const VACUOUS: ReadonlySet<string> = new Set([
  'vacuous-check',
  'no-operations',
  'client-exit',
  'failed-operations',
  'few-successes',
  'never-succeeded',
  'empty-reads',
  'missing-result',
  'idle-nemesis',
] satisfies BlindSpotKind[]);

/** Whether a run is evidence that the bug is gone: it passed, and it has exercised the system and the violated invariant. */
export function isConclusive(result: RunResult, { anomalies }: SavedBug): boolean {
  if (result.state !== 'judged' || result.outcome.valid !== true) return false;
  return !blindSpotsOf(result.outcome.verdicts).some(
    ({ name }) => VACUOUS.has(name.split(':')[0]!) || anomalies.some((kind) => name.endsWith(`:${kind}`)),
  );
}
