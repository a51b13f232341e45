import { type Cause, dependsOnFaults, effectiveFaults } from './cause.ts';
import { compare, differences, type Signature, signatureOf } from './compare.ts';
import { settingName } from './drawn-settings.ts';
import type { Entry } from './entry.ts';
import { type FaultClass, hasClass, NO_FAULT, severityOf, worstClassOf } from './fault-classes.ts';
import type { Reduction } from './finding.ts';
import { classId, documentedId } from './finding-id.ts';
import { formerClassOf, formerEntryOf } from './former/entries.ts';
import { broadKey, explainingKeys, isStaleKind, LOSS } from './symptom.ts';

/** A finding that can explain later failures: an entry of the known-findings file, or a reduction of this campaign. */
export interface KnownBug extends Signature {
  readonly id: string;
  /** See `broadKey`. */
  readonly symptom: string;
  readonly needs: FaultClass;
  readonly settings: readonly string[];
  readonly isAccepted: boolean;
}

/** Listed among the settings of a finding that only the release before an upgrade shows. */
export const PREVIOUS_RELEASE = 'the previous release';

/** After this many inconclusive reductions with one result, more of them are unlikely to find a milder cause. */
const MAX_INCONCLUSIVE = 3;

/** The bugs that a campaign knows. */
export class KnownBugs {
  readonly entries: readonly Entry[];
  private readonly byId: ReadonlyMap<string, Entry>;
  private readonly reductions: ReadonlyMap<string, Reduction>;
  private readonly acceptedCache = new Map<string, KnownBug[]>();
  private readonly cache = new Map<string, KnownBug[]>();

  /** Call `refresh` after each change of `reductions`. */
  constructor(entries: readonly Entry[], reductions: ReadonlyMap<string, Reduction>) {
    this.entries = entries;
    this.byId = new Map(entries.map((entry) => [entry.id, entry]));
    this.reductions = reductions;
  }

  refresh(): void {
    this.cache.clear();
  }

  entry(id: string): Entry | undefined {
    return this.byId.get(id);
  }

  /** The entry that has the ID of a cause, or one of these former IDs. */
  entryWithIdOf(cause: Cause, formerIds = cause.formerIds ?? []): Entry | undefined {
    return this.byId.get(cause.id) ?? formerEntryOf(cause, formerIds, this.byId);
  }

  /** The known bugs with a failure's symptom, the preferred first. */
  of(cause: Cause): readonly KnownBug[] {
    if (!dependsOnFaults(cause)) return this.accepted(cause);
    return this.cache.getOrInsertComputed(keyOf(cause), () => {
      const results = this.resultsOf(cause).filter((one) => this.findingOf(one) === one.cause!.id);
      const all = [...this.accepted(cause), ...results.map(bugOf)];
      // While a milder bug may yet explain it, the next failure like an inconclusive one is reduced too.
      const isOpen = (one: Reduction) =>
        isWeak(one) &&
        all.some(({ needs }) => severityOf(needs) < severityOf(bugOf(one).needs)) &&
        results.filter(({ cause: other }) => other!.id === one.cause!.id).length < MAX_INCONCLUSIVE;
      return [...this.accepted(cause), ...results.filter((one) => !isOpen(one)).map(bugOf)].sort(
        byPreference,
      );
    });
  }

  /** The known bugs that nothing in a failure's run contradicts. */
  suspectsOf(cause: Cause): KnownBug[] {
    return this.of(cause).filter((bug) => compare(bug, signatureOf(cause)) !== 'other');
  }

  /** The entries with a failure's symptom that state the class of faults which they need. */
  accepted(cause: Cause): readonly KnownBug[] {
    const { subject, symptom } = cause;
    if (!dependsOnFaults(cause)) {
      const { id = '', needs = NO_FAULT } = this.entryWithIdOf(cause) ?? {};
      return needs === NO_FAULT ? [] : [{ id, symptom, needs, settings: [], isAccepted: true }];
    }
    return this.acceptedCache.getOrInsertComputed(keyOf(cause), () =>
      this.entries
        .filter((entry) => (entry.subject ?? subject) === subject)
        .flatMap((entry) => explainingKeys(symptom).flatMap((key) => acceptedAs(entry, cause, key) ?? []))
        .filter((bug) => compare(bug, { symptom }) !== 'other'),
    );
  }

  /** Says which entries a new finding resembles, and how they differ from it. */
  resemblances(cause: Cause, files = cause.lost): string[] {
    return this.accepted(cause).map((bug) => {
      const fallback = hasAllFiles(bug, files)
        ? `has the class ${bug.needs}`
        : `loses only ${bug.files!.join(', ')}`;
      const [difference = fallback] = differences(bug, { ...signatureOf(cause), files });
      return `${bug.id}, which ${difference}`;
    });
  }

  /** The ID of the finding to which a reduction with a cause has led. */
  findingOf(reduction: Reduction): string {
    const cause = reduction.cause!;
    if (cause.documented !== undefined) return documentedId(cause.subject, cause.documented.source);
    const formerIds = reduction.settings?.length && reduction.of ? [] : cause.formerIds;
    const entry = this.entryWithIdOf(cause, formerIds);
    if (entry !== undefined || reduction.of === undefined || !dependsOnFaults(cause))
      return entry?.id ?? cause.id;
    const own = bugOf(reduction);
    const results = new Map(this.resultsOf(cause).map((one) => [bugOf(one), one]));
    const mayBeMilder = ({ id, needs }: KnownBug) =>
      isWeak(reduction) &&
      severityOf(needs) < severityOf(own.needs) &&
      (hasClass(effectiveFaults(cause), needs) ||
        this.reductions
          .values()
          .some(({ explainedBy, despite }) => explainedBy === id && despite === own.needs));
    const [better] = [...this.accepted(cause), ...results.keys()]
      .filter((other) => byPreference(other, own) < 0 && compare(other, own) !== 'other')
      .filter((other) => (other.needs === own.needs ? hasAllFiles(other, own.files) : mayBeMilder(other)))
      .sort(byPreference);
    if (better === undefined) return own.id;
    return better.isAccepted ? better.id : this.findingOf(results.get(better)!);
  }

  private resultsOf({ subject, symptom }: Cause): Reduction[] {
    return [...this.reductions.values()].filter(
      (one) =>
        one.cause?.subject === subject &&
        !one.cause.documented &&
        compare(bugOf(one), { symptom }) !== 'other',
    );
  }
}

/** Reads an entry as a bug with the symptom `key`. Only its ID says which symptom it has. That ID lacks the files that were added later. */
function acceptedAs(entry: Entry, cause: Cause, key: string): KnownBug | undefined {
  const { id, settings = [], files, kinds } = entry;
  if (key === LOSS && kinds?.every(isStaleKind)) return undefined;
  const former = formerClassOf(entry, cause, key);
  const needs = entry.needs ?? former;
  if (needs === undefined) return undefined;
  const hasSymptom =
    former !== undefined ||
    [files, []].some((one) => id === classId(cause.subject, key, needs, settings, one));
  return hasSymptom ? { id, symptom: key, needs, settings, files, isAccepted: true } : undefined;
}

function bugOf({ cause, of, needs, settings = [], files }: Reduction): KnownBug {
  return {
    id: cause!.id,
    symptom: broadKey(cause!.symptom),
    needs: needs ?? worstClassOf(effectiveFaults(cause!)),
    settings: of === undefined ? [] : neededNames(settings),
    files,
    isAccepted: false,
  };
}

/** Whether a bug accounts for each file that a failure needs to lose. */
export function hasAllFiles(bug: KnownBug, files: readonly string[] = []): boolean {
  return files.every((file) => differences({ files: bug.files }, { files: [file] }).length === 0);
}

/** The names of the settings that are part of a finding's ID. */
export function neededNames(settings: readonly string[]): string[] {
  return settings.filter((setting) => setting !== PREVIOUS_RELEASE).map(settingName);
}

function isWeak({ needs, isInconclusive }: Reduction): boolean {
  return needs === undefined || isInconclusive === true;
}

function byPreference(a: KnownBug, b: KnownBug): number {
  return (
    Number(b.isAccepted) - Number(a.isAccepted) ||
    severityOf(a.needs) - severityOf(b.needs) ||
    Number(b.symptom === LOSS) - Number(a.symptom === LOSS) ||
    a.settings.length - b.settings.length ||
    (b.files?.length ?? -1) - (a.files?.length ?? -1) ||
    (a.id < b.id ? -1 : Number(a.id > b.id))
  );
}

function keyOf({ subject, symptom }: Cause): string {
  return `${subject}\n${symptom}`;
}
