// Users commit the IDs of findings, so nothing in this file may change its results between releases.

import { createHash } from 'node:crypto';
import { CRASH, type FaultClass, NO_FAULT } from './fault-classes.ts';
import { KILL } from './fault-names.ts';

/** Hashes the parts to eight hexadecimal digits. */
export function findingId(...parts: readonly string[]): string {
  return createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 8);
}

/** The ID that all failures share which one source documents. */
export function documentedId(subject: string, source: string): string {
  return findingId(subject, 'documented', source);
}

/** The ID of a symptom that needs a class of faults, the settings with these names, and the loss of the files with these patterns. */
export function classId(
  subject: string,
  symptom: string,
  faultClass: FaultClass,
  settings: readonly string[] = [],
  files: readonly string[] = [],
): string {
  const faults = faultClass === NO_FAULT ? [] : [faultClass === CRASH ? KILL : faultClass];
  return findingId(
    subject,
    symptom,
    ...faults,
    ...settings.toSorted().map((name) => `setting ${name}`),
    ...files.toSorted().map((pattern) => `file ${pattern}`),
  );
}
