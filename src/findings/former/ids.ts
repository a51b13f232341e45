// The IDs and keys that earlier releases gave a failure. Committed known-findings files and regression tests still have them.

import type { Anomaly } from '../../../checkers/checker.ts';
import { isDamage, KILL, operationIn, POWER_LOSS } from '../fault-names.ts';
import { findingId } from '../finding-id.ts';
import { located, normalized, withCodes, withoutData } from '../messages.ts';
import { ISOLATION, isSpecific, isStaleKind, LOSS, placeOf, STALENESS, type Symptom } from '../symptom.ts';

export const MAX_LISTED_FILES = 2;

/** The other keys that earlier releases gave a crash. */
export function formerKeysOf({ anomalies }: Pick<Symptom, 'anomalies'>): string[] {
  const keys = anomalies.flatMap((anomaly, i) => {
    const { kind, error = '', formerError, at } = anomaly;
    if (kind !== 'crashed') return [];
    const stripped = located(withoutData(error), at);
    const errors = [normalized(stripped), normalized(located(error, at))];
    return [
      ...(formerError === undefined || i > 0 ? [] : [`crashed ${normalized(formerError)}`]),
      ...errors
        .filter((one) => one !== withCodes(stripped))
        .map((one) => `crashed ${one}${placeOf(anomaly)}`),
    ];
  });
  return [...new Set(keys)];
}

/** The IDs of a symptom after these faults, which have lost the unsynced data of these paths. Each subject is a name of its system. */
export function formerIdsOf(
  subjects: readonly string[],
  symptom: Symptom,
  { kind, error = '', formerSubtypes = [] }: Anomaly,
  faults: readonly string[],
  paths: readonly string[],
): string[] {
  const subject = subjects[0]!;
  const keys = [symptom.key, ...formerKeysOf(symptom), ...formerSubtypes.map((one) => `${kind} ${one}`)];
  // The anomalies of sessions counted as broken isolation.
  if (symptom.key === STALENESS && !isStaleKind(kind)) keys.push(ISOLATION);
  const files = [...new Set(paths.map(formerPattern))].sort();
  const withFaults = keys.map((key) => formerId(subject, key, faults, files));
  if (kind === 'corrupt-state')
    return [findingId(subject, symptom.key, normalized(error.split('; ')[0]!)), ...withFaults];
  if (!isSpecific(symptom.key, kind)) return withFaults;
  return [...new Set(subjects.flatMap((one) => keys.map((key) => findingId(one, key))))];
}

/** Releases up to 0.9.0 hashed the destructive faults and the lost files. After such a fault, a stale read counted as lost data. */
export function formerId(
  subject: string,
  key: string,
  faults: readonly string[],
  files: readonly string[],
): string {
  const damage = faults.filter((name) => isDamage(name) && (name !== KILL || !faults.includes(POWER_LOSS)));
  const delay = faults.every((name) => operationIn(name) !== undefined) ? 'maintenance' : 'delay';
  return findingId(
    subject,
    damage.length > 0 && key === STALENESS ? LOSS : key,
    ...(damage.length > 0 || faults.length === 0 ? damage : [delay]),
    ...(files.length > MAX_LISTED_FILES ? ['several files'] : files.map((file) => `unsynced ${file}`)),
  );
}

function formerPattern(file: string): string {
  return file
    .slice(file.lastIndexOf('/') + 1)
    .replace(/[a-z\d]+/gi, (word) => (/\d|^[a-f]{8,}$/i.test(word) ? '#' : word))
    .replace(/#[#._-]*#/g, '#');
}
