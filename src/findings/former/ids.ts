// Reads the known-findings files of releases up to 0.9.0, whose IDs were hashed from the destructive faults and the lost files.

import type { KnownFinding } from '../entry.ts';
import { DELAY, type FaultClass, NO_FAULT, worstClassOf } from '../fault-classes.ts';
import { DAMAGE, isDamage, KILL, operationIn, POWER_LOSS } from '../fault-names.ts';
import { findingId } from '../finding-id.ts';
import { keyAfter } from '../symptom.ts';

const MAX_LISTED_FILES = 2;

/** The ID of a symptom after these faults, which have lost the unsynced data of these files. */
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
    keyAfter({ key }, damage.length > 0),
    ...(damage.length > 0 || faults.length === 0 ? damage : [delay]),
    ...(files.length > MAX_LISTED_FILES ? ['several files'] : files.map((file) => `unsynced ${file}`)),
  );
}

/**
 * The class of the worst fault in an entry's ID, if the entry is about this symptom. An entry that was not reduced has none, because it
 * lists faults that its bug does not need.
 */
export function formerClassOf(
  { id, needs, finding = '' }: KnownFinding,
  subject: string,
  key: string,
): FaultClass | undefined {
  if (id === findingId(subject, key, 'apart from crashes')) return DELAY;
  if (needs === undefined && /; after [^;]+$/.test(finding)) return undefined;
  const listed = [...finding.matchAll(/unsynced ([^,;]+)/g)].map(([, file]) => file!);
  const fileLists = [[], Array(MAX_LISTED_FILES + 1).fill(''), ...(listed.length > 0 ? [listed] : [])];
  if (id === findingId(subject, key)) return NO_FAULT;
  const faults = [['partition'], ['any (maintenance)'], ...subsetsOf(DAMAGE, 3)].find((one) =>
    fileLists.some((files) => formerId(subject, key, one, files) === id),
  );
  return faults && worstClassOf(faults);
}

/** The subsets with one to `most` items, each in the order of the list. */
function subsetsOf(items: readonly string[], most: number): string[][] {
  return most === 0
    ? []
    : items.flatMap((item, i) => [
        [item],
        ...subsetsOf(items.slice(i + 1), most - 1).map((rest) => [item, ...rest]),
      ]);
}
