// Compares runs with the bug of a regression test.

import type { Outcome } from '../core/spec/outcome.ts';
import type { PastFailure } from '../core/spec/past-failure.ts';
import { compare, isCovered, type Signature } from './compare.ts';
import { anomaliesIn, failureOf, isError, type Reported } from './failure.ts';
import { ISOLATION, isStaleKind, symptomKeyOf } from './symptom.ts';

/** The fields that identify a saved bug. */
export type SavedBug = Pick<PastFailure, 'anomalies' | 'errors' | 'symptoms'>;

/** The symptoms of a run that the kinds of its anomalies leave open: the errors of crashes and assertions, and whether a stale read shows a loss. */
export function symptomFieldsOf({ verdicts }: Pick<Outcome, 'verdicts'>): Omit<SavedBug, 'anomalies'> {
  const keysOf = (isChosen: (kind: string) => boolean, keyOf: (reported: Reported) => string | undefined) => {
    const keys = anomaliesIn(verdicts).flatMap((one) =>
      isChosen(one.anomaly.kind) ? (keyOf(one) ?? []) : [],
    );
    return keys.length === 0 ? undefined : [...new Set(keys)];
  };
  return {
    errors: keysOf(isError, (reported) => failureOf(reported).symptom),
    symptoms: keysOf(isStaleKind, ({ anomaly, verdict }) => symptomKeyOf(anomaly, verdict)),
  };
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
        symptoms.some((symptom) => compare({ symptom }, failureOf({ verdict, anomaly })) === 'same'),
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

interface Strictness {
  /** Whether a fault such as a kill has destroyed state, so that a stale read and a loss may be one bug. */
  readonly hasDamage?: boolean;
  /** Whether the saved bug must cover the failure, as an entry would. Otherwise a failure that covers the saved bug counts too. */
  readonly isStrict?: boolean;
}

/** Whether a run has a symptom of the saved bug. Without saved anomalies, any violation counts. */
export function hasBug(
  { valid, verdicts }: Outcome,
  { anomalies, errors, symptoms }: SavedBug,
  { hasDamage = false, isStrict = false }: Strictness = {},
): boolean {
  if (valid !== false) return false;
  if (anomalies.length === 0) return true;
  return anomaliesIn(verdicts).some(({ verdict, anomaly }) => {
    const failure = failureOf({ verdict, anomaly });
    const seen = isError(anomaly.kind) ? failure : { ...failure, symptom: symptomKeyOf(anomaly, verdict) };
    const signaturesOf = (kind: string): Signature[] => {
      const isOwn = kind === anomaly.kind;
      if (isError(kind)) return isOwn ? (errors?.map((symptom) => ({ symptom })) ?? [{}]) : [];
      if (isStaleKind(kind) && symptoms) return symptoms.map((symptom) => ({ symptom }));
      if (isOwn) return [{}];
      const symptom = symptomKeyOf({ ...anomaly, kind, loss: undefined }, verdict);
      // Each isolation anomaly is a bug of its own.
      return symptom === ISOLATION ? [] : [{ symptom }];
    };
    const mayBeOne = hasDamage || anomalies.includes(anomaly.kind);
    return anomalies
      .flatMap(signaturesOf)
      .some(
        (bug) =>
          compare(bug, seen) === 'same' ||
          (mayBeOne && isCovered(bug, seen)) ||
          (!isStrict &&
            (mayBeOne || anomaly.loss !== undefined) &&
            isCovered({ symptom: seen.symptom ?? '' }, bug)),
      );
  });
}
