import { ANOMALY_KINDS } from '../../checkers/transactions/anomalies.ts';
import { type FaultClass, severityOf } from './fault-classes.ts';
import { describedAnomaly, FORMER_KINDS } from './former/entries.ts';
import { commonPattern } from './messages.ts';
import { ISOLATION } from './symptom.ts';

/** The properties in which failures with the same finding ID can differ, as the fields of a known-findings entry name them. */
export const TRAITS = [
  'kinds',
  'frames',
  'errors',
  'messages',
  'differences',
  'requests',
  'tests',
  'after',
  'lost',
] as const;

export type Trait = (typeof TRAITS)[number];

/** The values of each trait that a finding has shown, or that somebody has triaged. */
export type Traits = { readonly [Name in Trait]?: readonly string[] | undefined };

/** A variant with the symptom and the traits of the runs that showed it. */
export interface Sighting {
  readonly symptom: string;
  /** If its ID has no class of faults, the mildest class under which it appeared. */
  readonly mildestClass?: FaultClass | undefined;
  readonly traits: { readonly [Name in Trait]?: string | undefined };
}

/** The distinct values of each trait. Traits without a value are omitted. */
export function traitsOf(sightings: readonly Sighting[]): Traits {
  const lists = TRAITS.map((name) => {
    const values = valuesOf(name, sightings);
    return [
      name,
      name === 'messages' && values.length > 0 ? [values.reduce(commonPattern)] : values,
    ] as const;
  });
  return Object.fromEntries(lists.filter(([, values]) => values.length > 0));
}

/**
 * Returns the traits of each sighting that an entry does not cover. A trait that the entry does not list is covered, except that the entry
 * covers a single frame and error in each test file: if there are several, nobody can know which of them was triaged. An entry that stands
 * for the class of a sighting covers all its anomalies and errors, except for worse isolation anomalies.
 */
export function untriaged<Seen extends Sighting>(
  entry: Traits & { readonly finding?: string | undefined; readonly needs?: string | undefined },
  sightings: readonly Seen[],
  acceptedSymptomOf: (sighting: Seen) => string | undefined,
): Seen[] {
  const isCovered = (name: Trait, value: string, sighting: Seen): boolean => {
    const { symptom, traits } = sighting;
    const accepted = acceptedSymptomOf(sighting);
    if ((name === 'kinds' || name === 'errors') && accepted !== undefined) {
      if (accepted !== ISOLATION) return true;
      if (entry.needs !== undefined && entry.kinds?.some((listed) => !isWorse(value, listed))) return true;
    }
    const names = [value, ...((name === 'kinds' && FORMER_KINDS.get(value)) || [])];
    if (entry[name] !== undefined) return names.some((one) => lists(entry, name, one));
    if (!['kinds', 'frames', 'errors'].includes(name)) return true;
    // Earlier releases recorded errors only for unknown verdicts.
    if (name === 'errors' && traits.kinds !== undefined) return true;
    if (name === 'kinds') return !isWorseThanDescribed(value, symptom, entry.finding);
    const inSameFile = sightings.filter((other) => other.traits.tests === traits.tests);
    return valuesOf(name, inSameFile).length === 1;
  };
  return sightings.flatMap((sighting) => {
    const others = TRAITS.map((name) => [name, sighting.traits[name]] as const).filter(
      ([name, value]) => value !== undefined && !isCovered(name, value, sighting),
    );
    const { mildestClass } = sighting;
    if (mildestClass && entry.needs && severityOf(mildestClass) < severityOf(entry.needs))
      others.push(['after', mildestClass]);
    return others.length === 0 ? [] : [{ ...sighting, traits: Object.fromEntries(others) }];
  });
}

/** Whether a value is among the listed values of a trait. In a message, `#` stands for any number. */
export function lists(traits: Traits, name: Trait, value: string): boolean {
  return (traits[name] ?? []).some(
    (one) => (name === 'messages' ? commonPattern(one, value) : value) === one,
  );
}

function isWorseThanDescribed(kind: string, symptom: string, description: string | undefined): boolean {
  const described = describedAnomaly(description);
  return symptom === ISOLATION && described !== undefined && isWorse(kind, described);
}

function isWorse(kind: string, other: string): boolean {
  const bySeverity: readonly string[] = ANOMALY_KINDS;
  return bySeverity.indexOf(kind) < bySeverity.indexOf(other) || !bySeverity.includes(other);
}

function valuesOf(name: Trait, sightings: readonly Sighting[]): string[] {
  return [...new Set(sightings.flatMap(({ traits }) => traits[name] ?? []))].sort();
}
