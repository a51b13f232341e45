import { ANOMALY_KINDS } from '../../checkers/transactions/anomalies.ts';
import { ISOLATION } from './symptom.ts';

/** The properties in which failures with the same finding ID can differ, as the fields of a known-findings entry name them. */
export const TRAITS = ['kinds', 'frames', 'errors', 'differences', 'requests', 'tests'] as const;

export type Trait = (typeof TRAITS)[number];

/** The values of each trait that a finding has shown, or that somebody has triaged. */
export type Traits = { readonly [Name in Trait]?: readonly string[] | undefined };

/** One way in which a symptom appeared. Plain JSON data. */
export interface Variant {
  /** The anomaly kind, the reason for an unknown verdict, or the error of a run without a verdict. */
  readonly kind: string;
  readonly summary: string;
  /** Set if `summary` quotes the system under test, so that equal summaries suggest the same bug. */
  readonly isQuoted?: true | undefined;
  /** The innermost function of a crash. */
  readonly frame?: string | undefined;
  /** The error that left the verdict unknown or the system stuck, without its numbers. */
  readonly error?: string | undefined;
  /** A path at which a trial differs from the nearest serial run. */
  readonly difference?: string | undefined;
  /** A route of the trial in which a service crashed. */
  readonly request?: string | undefined;
}

/** A variant with the symptom and the traits of the runs that showed it. */
export interface Sighting {
  readonly symptom: string;
  readonly traits: { readonly [Name in Trait]?: string | undefined };
}

/** The names that releases up to 0.8.0 could give these anomalies. They are more severe, so their entries cover the new names. */
const FORMER_KINDS: ReadonlyMap<string, readonly string[]> = new Map([
  ['missing', ['lost', 'lost-update']],
  ['invisible-write', ['lost', 'lost-update']],
]);

/** The distinct values of each trait. Traits without a value are omitted. */
export function traitsOf(sightings: readonly Sighting[]): Traits {
  const lists = TRAITS.map((name) => [name, valuesOf(name, sightings)] as const);
  return Object.fromEntries(lists.filter(([, values]) => values.length > 0));
}

/**
 * Returns the traits of each sighting that an entry does not cover. An entry that does not list a trait, as in a handwritten file or a
 * file of release 0.4.0, covers every test file, difference and request. In each file it covers a single frame and error: if there are several, nobody can know
 * which of them was triaged. An entry that stands for the class of a sighting covers all its anomalies and errors, except for worse
 * isolation anomalies.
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
    if (entry[name] !== undefined) return entry[name].some((listed) => names.includes(listed));
    if (name === 'differences' || name === 'requests') return true;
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
    return others.length === 0 ? [] : [{ ...sighting, traits: Object.fromEntries(others) }];
  });
}

/** The isolation anomaly with which the description of an entry begins. Release 0.4.0 recorded the kind nowhere else. */
export function describedAnomaly(description = ''): string | undefined {
  return ANOMALY_KINDS.find((kind) => description.startsWith(`${kind} in `));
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
