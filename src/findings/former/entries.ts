// Reads the entries of earlier releases, which had other IDs and recorded less evidence. They match what they have always matched.

import { ANOMALY_KINDS } from '../../../checkers/transactions/anomalies.ts';
import { type Cause, dependsOnFaults, effectiveFaults } from '../cause.ts';
import type { Entry } from '../entry.ts';
import { DELAY, type FaultClass, NO_FAULT, worstClassOf } from '../fault-classes.ts';
import { DAMAGE } from '../fault-names.ts';
import { classId, findingId } from '../finding-id.ts';
import { normalized } from '../messages.ts';
import { broadKey, coveringKeys, OUTAGE } from '../symptom.ts';
import { formerId, MAX_LISTED_FILES } from './ids.ts';

/** Each of these had its own ID. */
const OUTAGE_KEYS = ['never-recovered', 'never-caught-up', 'unresponsive', 'no-progress'];

/** The names that releases up to 0.8.0 could give these anomalies. They are more severe, so their entries cover the new names. */
export const FORMER_KINDS: ReadonlyMap<string, readonly string[]> = new Map([
  ['missing', ['lost', 'lost-update']],
  ['invisible-write', ['lost', 'lost-update']],
]);

/** The entry that has one of these former IDs of a cause. Such an ID ignores delays, so it does not count for an entry that states its class. */
export function formerEntryOf(
  cause: Cause,
  formerIds: readonly string[],
  entries: ReadonlyMap<string, Entry>,
): Entry | undefined {
  const { subject, symptom } = cause;
  const entriesOf = (ids: readonly string[]) => ids.flatMap((one) => entries.get(one) ?? []);
  if (dependsOnFaults(cause)) {
    const worst = worstClassOf(effectiveFaults(cause));
    const covering = coveringKeys(symptom).map((key) => classId(subject, key, worst));
    return entriesOf([...formerIds, ...covering]).find(({ needs }) => needs === undefined);
  }
  // A crash was listed once for each set of parameters.
  const hasOtherParameters = ({ id, subject: listed }: Entry) =>
    listed?.startsWith(`${subject} (`) &&
    [symptom, normalized(symptom)].some((key) => id === findingId(listed, key));
  return entriesOf(formerIds)[0] ?? entries.values().find(hasOtherParameters);
}

/**
 * The class of the worst fault in an entry's ID, if the entry is about the symptom `key` of this cause. An entry that was not reduced has
 * none, because it lists faults that its bug does not need.
 */
export function formerClassOf(
  entry: Entry,
  { subject, symptom }: Cause,
  key: string,
): FaultClass | undefined {
  const keys = [key, ...(broadKey(symptom) === key ? [symptom] : []), ...(key === OUTAGE ? OUTAGE_KEYS : [])];
  return keys.flatMap((one) => classIn(entry, subject, one) ?? [])[0];
}

function classIn({ id, needs, finding = '' }: Entry, subject: string, key: string): FaultClass | undefined {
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

/** The isolation anomaly with which the description of an entry begins. Release 0.4.0 recorded the kind nowhere else. */
export function describedAnomaly(description = ''): string | undefined {
  return ANOMALY_KINDS.find((kind) => description.startsWith(`${kind} in `));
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
