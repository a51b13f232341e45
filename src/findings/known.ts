import { type Cause, dependsOnFaults, effectiveFaults } from './cause.ts';
import { settingName } from './drawn-settings.ts';
import type { KnownFinding } from './entry.ts';
import { type FaultClass, hasClass, NO_FAULT, severityOf, worstClassOf } from './fault-classes.ts';
import type { Reduction } from './finding.ts';
import { classId, documentedId, findingId } from './finding-id.ts';
import { formerClassOf } from './former/ids.ts';
import { broadKey, coveringKeys, explainingKeys, isStaleKind, LOSS, OUTAGE } from './symptom.ts';

/** A finding that can explain later failures: an entry of the known-findings file, or a reduction of this campaign. */
export interface KnownCause {
  readonly id: string;
  /** See `broadKey`. */
  readonly symptom: string;
  readonly needs: FaultClass;
  /** The names of the settings that it needs. */
  readonly settings: readonly string[];
  readonly isAccepted: boolean;
}

/** Listed among the settings of a finding that only the release before an upgrade shows. */
export const PREVIOUS_RELEASE = 'the previous release';

/** Earlier releases gave each of these its own ID. */
const OUTAGE_KEYS = ['never-recovered', 'never-caught-up', 'unresponsive', 'no-progress'];

/** After this many inconclusive reductions with one result, more of them are unlikely to find a milder cause. */
const MAX_INCONCLUSIVE = 3;

/** The causes that a campaign knows, and the rule by which they explain failures. */
export class KnownCauses {
  readonly entries: readonly KnownFinding[];
  private readonly byId: ReadonlyMap<string, KnownFinding>;
  private readonly reductions: ReadonlyMap<string, Reduction>;
  private readonly acceptedCache = new Map<string, KnownCause[]>();
  private readonly cache = new Map<string, KnownCause[]>();

  /** Call `refresh` after each change of `reductions`. */
  constructor(entries: readonly KnownFinding[], reductions: ReadonlyMap<string, Reduction>) {
    this.entries = entries;
    this.byId = new Map(entries.map((entry) => [entry.id, entry]));
    this.reductions = reductions;
  }

  refresh(): void {
    this.cache.clear();
  }

  entry(id: string): KnownFinding | undefined {
    return this.byId.get(id);
  }

  /** The entry that has the ID of a cause. A former ID ignores delays, so it does not count for an entry that states its class. */
  entryWithIdOf(cause: Cause, formerIds = cause.formerIds ?? []): KnownFinding | undefined {
    const { id, subject, symptom } = cause;
    const entriesOf = (ids: readonly string[]) => ids.flatMap((one) => this.byId.get(one) ?? []);
    if (dependsOnFaults(cause)) {
      const worst = worstClassOf(effectiveFaults(cause));
      const others = entriesOf([
        ...formerIds,
        ...coveringKeys(symptom).map((key) => classId(subject, key, worst)),
      ]);
      return this.byId.get(id) ?? others.find(({ needs }) => needs === undefined);
    }
    // Earlier releases listed a crash once for each set of parameters.
    const hasOtherParameters = (entry: KnownFinding) =>
      entry.subject?.startsWith(`${subject} (`) && entry.id === findingId(entry.subject, symptom);
    return entriesOf([id, ...formerIds])[0] ?? this.entries.find(hasOtherParameters);
  }

  /** The known causes of a failure's symptom, the preferred first. */
  of(cause: Cause): readonly KnownCause[] {
    if (!dependsOnFaults(cause)) return [];
    return cached(this.cache, cause, () => {
      const results = this.resultsOf(cause).filter((one) => this.findingOf(one) === one.cause!.id);
      const all = [...this.accepted(cause), ...results.map(knownCauseOf)];
      // While a milder cause may yet explain it, the next failure like an inconclusive one is reduced too.
      const isOpen = (one: Reduction) =>
        isWeak(one) &&
        all.some(({ needs }) => severityOf(needs) < severityOf(knownCauseOf(one).needs)) &&
        results.filter(({ cause: other }) => other!.id === one.cause!.id).length < MAX_INCONCLUSIVE;
      return [...this.accepted(cause), ...results.filter((one) => !isOpen(one)).map(knownCauseOf)].sort(
        byPreference,
      );
    });
  }

  /** The known causes whose faults and settings a failure's run has had. */
  suspectsOf(cause: Cause): KnownCause[] {
    const faults = effectiveFaults(cause);
    return this.of(cause).filter(
      ({ needs, settings }) => hasClass(faults, needs) && hasSettings(cause, settings),
    );
  }

  /** The entries that state a class for a failure's symptom. */
  accepted(cause: Cause): readonly KnownCause[] {
    if (!dependsOnFaults(cause)) return [];
    return cached(this.acceptedCache, cause, () =>
      this.entries
        .filter(({ subject = cause.subject }) => subject === cause.subject)
        .flatMap((entry) =>
          explainingKeys(cause.symptom).flatMap((key) => acceptedAs(entry, cause, key) ?? []),
        )
        .filter((one) => canExplain(one, cause)),
    );
  }

  /** The ID of the finding to which a reduction with a cause has led. */
  findingOf(reduction: Reduction): string {
    const cause = reduction.cause!;
    if (cause.documented !== undefined) return documentedId(cause.subject, cause.documented.source);
    const entry = this.entryWithIdOf(
      reduction.settings?.length && reduction.of ? { ...cause, formerIds: [] } : cause,
    );
    if (entry !== undefined || reduction.of === undefined || !dependsOnFaults(cause))
      return entry?.id ?? cause.id;
    const own = knownCauseOf(reduction);
    const results = new Map(this.resultsOf(cause).map((one) => [knownCauseOf(one), one]));
    const mayBeMilder = ({ id, needs }: KnownCause) =>
      isWeak(reduction) &&
      severityOf(needs) < severityOf(own.needs) &&
      (hasClass(effectiveFaults(cause), needs) ||
        [...this.reductions.values()].some(
          ({ explainedBy, despite }) => explainedBy === id && despite === own.needs,
        ));
    const [better] = [...this.accepted(cause), ...results.keys()]
      .filter(
        (other) =>
          byPreference(other, own) < 0 && other.settings.every((name) => own.settings.includes(name)),
      )
      .filter((other) => other.needs === own.needs || mayBeMilder(other))
      .sort(byPreference);
    return better === undefined
      ? own.id
      : better.isAccepted
        ? better.id
        : this.findingOf(results.get(better)!);
  }

  private resultsOf(failure: Cause): Reduction[] {
    return [...this.reductions.values()].filter(
      (one) =>
        one.cause?.subject === failure.subject &&
        !one.cause.documented &&
        canExplain(knownCauseOf(one), failure),
    );
  }
}

/** No replay can do without a cause that needs no fault, so such a cause explains only the symptoms that it covers in any case. */
function canExplain({ symptom, needs }: KnownCause, failure: Cause): boolean {
  return (needs === NO_FAULT ? coveringKeys : explainingKeys)(failure.symptom).includes(symptom);
}

/** Whether a failure's run has drawn all these settings. */
export function hasSettings({ settings = [] }: Pick<Cause, 'settings'>, names: readonly string[]): boolean {
  return names.every((name) => settings.some((setting) => settingName(setting) === name));
}

/** Reads an entry as a cause of the symptom `key`, which can explain this failure. Only its ID says which symptom it has. */
function acceptedAs(entry: KnownFinding, { subject, symptom }: Cause, key: string): KnownCause | undefined {
  const { id, needs, settings = [], kinds } = entry;
  if (key === LOSS && kinds?.every(isStaleKind)) return undefined;
  const formerKeys = [
    key,
    ...(broadKey(symptom) === key ? [symptom] : []),
    ...(key === OUTAGE ? OUTAGE_KEYS : []),
  ];
  const [former] = formerKeys.flatMap((one) => formerClassOf(entry, subject, one) ?? []);
  const hasSymptom =
    former !== undefined || (needs !== undefined && id === classId(subject, key, needs, settings));
  return hasSymptom ? { id, symptom: key, needs: needs ?? former!, settings, isAccepted: true } : undefined;
}

function knownCauseOf({ cause, of, needs, settings = [] }: Reduction): KnownCause {
  return {
    id: cause!.id,
    symptom: broadKey(cause!.symptom),
    needs: needs ?? worstClassOf(effectiveFaults(cause!)),
    settings: of === undefined ? [] : neededNames(settings),
    isAccepted: false,
  };
}

/** The names of the settings that are part of a finding's ID. */
export function neededNames(settings: readonly string[]): string[] {
  return settings.filter((setting) => setting !== PREVIOUS_RELEASE).map(settingName);
}

function isWeak({ needs, isInconclusive }: Reduction): boolean {
  return needs === undefined || isInconclusive === true;
}

function byPreference(a: KnownCause, b: KnownCause): number {
  return (
    Number(b.isAccepted) - Number(a.isAccepted) ||
    severityOf(a.needs) - severityOf(b.needs) ||
    Number(b.symptom === LOSS) - Number(a.symptom === LOSS) ||
    a.settings.length - b.settings.length ||
    (a.id < b.id ? -1 : Number(a.id > b.id))
  );
}

function cached<T>(cache: Map<string, T>, { subject, symptom }: Cause, compute: () => T): T {
  const key = `${subject}\n${symptom}`;
  if (!cache.has(key)) cache.set(key, compute());
  return cache.get(key)!;
}
