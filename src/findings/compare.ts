// The one definition of "the same bug". Callers choose how strict a match must be, by the fields that they pass and the results that they accept.

import { isSamePattern } from '../core/faults/storage/file-pattern.ts';
import { type Cause, effectiveFaults } from './cause.ts';
import { settingName } from './drawn-settings.ts';
import { type FaultClass, hasClass, NO_FAULT } from './fault-classes.ts';
import { broadKey, coveringKeys, explainingKeys } from './symptom.ts';

/** The facts about a bug, or about a failure that may show it. A missing field contradicts nothing. */
export interface Signature {
  /** See `Symptom.key`. Undefined for the errors that releases up to 0.3.0 stored, since they lack the fields for it. */
  readonly symptom?: string | undefined;
  /** For a crash: its symptoms in runs of earlier releases, and in real time, where its frames are unknown. */
  readonly formerSymptoms?: readonly string[] | undefined;
  readonly framelessSymptom?: string | undefined;
  readonly checker?: string | undefined;
  /** The kind of the anomaly. */
  readonly kind?: string | undefined;
  /** The innermost function of a crash. */
  readonly frame?: string | undefined;
  /** The class of faults that a bug needs. */
  readonly needs?: FaultClass | undefined;
  /** The faults that preceded a failure. */
  readonly faults?: readonly string[] | undefined;
  /** The names of the drawn settings that a bug needs, or that a failure's run has had. */
  readonly settings?: readonly string[] | undefined;
  /** The patterns of the files whose loss a bug needs, or that a failure's run has lost. */
  readonly files?: readonly string[] | undefined;
}

/**
 * - `same`: the failure has the bug's symptom, from the same checker and kind of anomaly.
 * - `covers`: the bug shows in this way too, as lost data shows as a stale read.
 * - `may cause`: the bug can cause that symptom, but other bugs do so more often. Only a replay can decide.
 * - `other`: the symptoms are unrelated, or the evidence contradicts.
 */
export type Relation = 'same' | 'covers' | 'may cause' | 'other';

export function compare(bug: Signature, failure: Signature): Relation {
  if (differences(bug, failure).length > 0) return 'other';
  const { symptom, formerSymptoms = [], framelessSymptom } = failure;
  if (
    [undefined, symptom, framelessSymptom, ...formerSymptoms].includes(bug.symptom) ||
    (symptom !== undefined && symptom === bug.framelessSymptom)
  )
    return differ(bug.checker, failure.checker) || differ(bug.kind, failure.kind) ? 'covers' : 'same';
  if (symptom === undefined) return 'other';
  const key = broadKey(bug.symptom!);
  if (coveringKeys(symptom).includes(key)) return 'covers';
  // No replay can do without a bug that needs no fault.
  return bug.needs !== NO_FAULT && explainingKeys(symptom).includes(key) ? 'may cause' : 'other';
}

/** Whether a failure is the bug's, as far as that can be said without a replay. */
export function isCovered(bug: Signature, failure: Signature): boolean {
  return ['same', 'covers'].includes(compare(bug, failure));
}

/** The evidence of a bug that a failure contradicts, as clauses about the bug. */
export function differences(bug: Signature, { frame, faults, settings, files }: Signature): string[] {
  const missing = (settings && bug.settings?.filter((name) => !settings.includes(name))) ?? [];
  const hasLostOthers =
    bug.files &&
    files &&
    bug.files.length + files.length > 0 &&
    !bug.files.some((needed) => files.some((lost) => isSamePattern(needed, lost)));
  return [
    ...(differ(bug.frame, frame) ? [`crashes in ${bug.frame}`] : []),
    ...(bug.needs && faults && !hasClass(faults, bug.needs)
      ? [`needs a fault of the class ${bug.needs}`]
      : []),
    ...missing.map((name) => `needs the setting ${name}`),
    ...(hasLostOthers ? [`loses ${bug.files!.join(', ') || 'no file'}`] : []),
  ];
}

/** The signature of a failure in a campaign or a test. */
export function signatureOf(cause: Cause): Signature {
  const { symptom, settings = [], lost, variants } = cause;
  return {
    symptom,
    frame: variants?.[0]?.frame,
    faults: effectiveFaults(cause),
    settings: settings.map(settingName),
    files: lost,
  };
}

function differ(a: string | undefined, b: string | undefined): boolean {
  return a !== undefined && b !== undefined && a !== b;
}
