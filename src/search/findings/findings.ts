import type { TestSpec } from '../../core/spec/test-spec.ts';
import { isPath } from '../../run/user-files/user-module.ts';
import { isSmaller, type RunSummary } from '../campaign/chunk.ts';
import { type Cause, effectiveFaults, findingId, isWrongData, mayExplain } from './causes.ts';
import { identifyingFaults } from './fault-names.ts';
import { type KnownFinding, pathFrom } from './known-findings.ts';
import { unsynced } from './lost-files.ts';
import { keyAfter, normalized } from './symptoms.ts';
import { type Sighting, type Traits, traitsOf, untriaged, type Variant } from './traits.ts';

/** The result of reducing a failing run. `cause` is absent if no script reproduced the symptom. Plain JSON data. */
export interface Reduction {
  /** The number of runs that the reduction took. */
  readonly trials?: number | undefined;
  /** The time that its runs took, with those of the shrinker, in ms. */
  readonly took?: number | undefined;
  /** Set if its time ran out, so that the symptom may not need all of the remaining faults. */
  readonly isUnfinished?: true | undefined;
  /** See `Reduced.isInconclusive`. */
  readonly isInconclusive?: true | undefined;
  /** Whether the reduced run was also shrunk, as the first run of a new finding is. */
  readonly isShrunk?: true | undefined;
  /** The system or test file whose run was reduced. */
  readonly system?: string | undefined;
  /** The cause of the reduced run. It lists only the faults that the symptom needs. */
  readonly cause?: Cause | undefined;
  /** The drawn server settings, if the symptom did not appear without them. */
  readonly settings?: readonly string[] | undefined;
  /** The reduced run's ID in the store, and its number of simulator events. */
  readonly run?: string | undefined;
  readonly events?: number | undefined;
}

/** Failures that most likely have the same cause. Plain JSON data. */
export interface Finding {
  /** Stable across seeds, directories and releases. */
  readonly id: string;
  /** `known`: an entry of the known-findings file covers all of its traits. `documented`: the system's documentation allows it. */
  readonly status: 'new' | 'known' | 'documented';
  readonly system: string;
  readonly bugs: readonly string[];
  /** The system with its bugs and parameters. */
  readonly subject: string;
  readonly valid: RunSummary['valid'];
  /** The anomaly kinds, starting with the smallest run's. Without anomalies: the reason for an unknown verdict, or a crash's error. */
  readonly kinds: readonly string[];
  /** See `Symptom.key`. */
  readonly symptom: string;
  readonly summary: string;
  /** See `Variant.isQuoted`. */
  readonly isQuoted?: true | undefined;
  /** Everything that its runs have shown. */
  readonly traits: Traits;
  /** If the known-findings file has this ID, the traits that its entry does not cover. The other fields then describe only their runs. */
  readonly untriaged?: Traits | undefined;
  /** The known finding to which earlier failures with this ID were reduced, if no reduction has confirmed that for these runs. */
  readonly resembles?: string | undefined;
  /**
   * The faults, lost files and settings that the finding needs. Unless `isReduced`, these are all that preceded it in one
   * of its runs.
   */
  readonly needs: readonly string[];
  readonly isReduced: boolean;
  /** Why a reduction has left it open which faults are needed. */
  readonly reduction?: 'unfinished' | 'inconclusive' | undefined;
  /** Wrong data that is counted here without a reduction, because its run had the faults that this finding needs: the fastest such run. */
  readonly unreducedRun?: string | undefined;
  /** The errors with which a node failed to restart after this crash. */
  readonly failedRestarts?: readonly string[] | undefined;
  /** If one error has crashed several functions: the finding as the runs of each top frame show it. */
  readonly byFrame?: readonly Finding[] | undefined;
  /** The number of runs that show it. Failover probes count as one run, and only if no other run shows it. */
  readonly count: number;
  /** Set if only failover probes show it. */
  readonly isProbeOnly?: true | undefined;
  /** The campaign's run whose replay takes the fewest events. */
  readonly fastest: RunSummary;
  /** The ID of the smallest stored run: a reduced one, or else the fastest. */
  readonly smallest: string | undefined;
  /** The IDs of other causes that turned out to be this finding. */
  readonly also: readonly string[];
  /** The reason from the known-findings file, or the source that documents the weakness. */
  readonly reference?: string | undefined;
}

/** The system that a run has tested. */
type Tested = Pick<TestSpec, 'system' | 'bugs'>;

/** The runs that share a cause and its traits. */
interface Group {
  readonly spec: Tested;
  count: number;
  cause: Cause;
  fastest: RunSummary;
  /** The distinct lists of faults that preceded the symptom, by their JSON. */
  readonly faultLists: Map<string, readonly string[]>;
}

/** A variant that a group has shown, in its own runs or in the run to which it was reduced. */
interface GroupSighting extends Sighting {
  readonly variant: Variant;
  readonly group: Group;
  readonly reduction?: Reduction | undefined;
}

/** The fields of a finding that follow from its runs alone. */
type Facts = Omit<Finding, 'id' | 'status' | 'traits' | 'also'> & Pick<Cause, 'documented'>;

const RANK: Readonly<Record<string, number>> = { false: 0, crashed: 1, unknown: 2 };

/** Groups the failing runs of a campaign into findings. The result does not depend on the order of the runs. */
export class Findings {
  /** The reductions so far, keyed by the ID of the reduced cause. */
  readonly reductions = new Map<string, Reduction>();
  readonly known: readonly KnownFinding[];
  private readonly knownById = new Map<string, KnownFinding>();
  private readonly knownSubjects: ReadonlySet<string | undefined>;
  private readonly groups = new Map<string, Group>();
  private readonly causes = new Map<string, Cause>();
  /** The former IDs of each crash. Earlier releases named a crash without a message by its last output, which varies between runs. */
  private readonly formerCrashIds = new Map<string, Set<string>>();
  /** For each cause, the crashes whose failed restarts it has been, and the causes that all its runs have had. */
  private readonly restartOrigins = new Map<string, Set<string>>();
  private readonly companions = new Map<string, readonly string[]>();
  private cached: readonly Finding[] | undefined;

  constructor(known: readonly KnownFinding[] = []) {
    this.known = known;
    this.knownSubjects = new Set(known.map(({ subject }) => subject));
    for (const entry of known) for (const id of entry.also ?? []) this.knownById.set(id, entry);
    for (const entry of known) this.knownById.set(entry.id, entry);
  }

  /** Counts a failing run. Returns the findings that it is the first to show, or the first to show beyond what is known. */
  add(line: RunSummary, spec: Tested, causes: readonly Cause[]): Finding[] {
    const isFirst = causes.some((cause) => !this.has(cause, spec));
    const stateOf = ({ id, status }: Finding) => `${id} ${status}`;
    const before = isFirst ? new Set(this.all.map(stateOf)) : undefined;
    for (const cause of causes) {
      const group = this.groups.get(keyOf(cause, spec)) ?? {
        spec,
        count: 0,
        cause,
        fastest: line,
        faultLists: new Map(),
      };
      this.groups.set(keyOf(cause, spec), group);
      this.causes.set(cause.id, cause);
      if (cause.restartsAfter !== undefined)
        this.restartOrigins.set(
          cause.id,
          (this.restartOrigins.get(cause.id) ?? new Set()).add(cause.restartsAfter),
        );
      const ids = causes.map(({ id }) => id);
      this.companions.set(cause.id, this.companions.get(cause.id)?.filter((id) => ids.includes(id)) ?? ids);
      // The kills of a native run are steps of its client.
      if (!line.native) group.faultLists.set(JSON.stringify(effectiveFaults(cause)), effectiveFaults(cause));
      if (cause.kind === 'crashed' && cause.formerIds)
        this.formerCrashIds.set(
          cause.id,
          new Set([...(this.formerCrashIds.get(cause.id) ?? []), ...cause.formerIds]),
        );
      if (!line.isProbe) group.count++;
      if (isSmaller(line, group.fastest)) Object.assign(group, { cause, fastest: line });
    }
    this.cached = undefined;
    return before === undefined ? [] : this.all.filter((finding) => !before.has(stateOf(finding)));
  }

  /** Whether a run has shown this cause with the same traits. */
  has(cause: Cause, spec: Tested): boolean {
    return this.groups.has(keyOf(cause, spec));
  }

  addReduction(id: string, reduction: Reduction): void {
    this.reductions.set(id, reduction);
    this.cached = undefined;
  }

  /** Whether every cause is known, documented, or was seen in an earlier run. */
  areRepeated(causes: readonly Cause[]): boolean {
    const isRepeated = (cause: Cause) =>
      cause.documented !== undefined || this.knownById.has(cause.id) || this.causes.has(cause.id);
    return causes.length > 0 && causes.every(isRepeated);
  }

  /** Whether every cause is repeated, or has the symptom of an earlier cause. Mixed faults give one bug many causes. */
  haveOldSymptoms(causes: readonly Cause[]): boolean {
    const symptomOf = ({ subject, symptom }: Cause) => `${subject} ${keyAfter({ key: symptom }, true)}`;
    const seen = new Set([...this.causes.values()].map(symptomOf));
    return (
      causes.length > 0 && causes.every((cause) => seen.has(symptomOf(cause)) || this.areRepeated([cause]))
    );
  }

  needsReduction({ id, follows, restartsAfter }: Cause): boolean {
    return (
      (follows ?? restartsAfter) === undefined && !this.reductions.has(id) && this.entryOf(id) === undefined
    );
  }

  /** Whether a reduced cause is a finding that is neither known nor documented, and to which no earlier reduction has led. */
  isNew({ id, formerIds = [], documented }: Cause): boolean {
    const ids = [id, ...formerIds, ...(this.formerCrashIds.get(id) ?? [])];
    const isRepeated = [...this.reductions.values()].some(({ cause }) => cause?.id === id);
    return documented === undefined && !isRepeated && !ids.some((one) => this.entryOf(one));
  }

  /** Whether a reduction could turn this cause into a known finding. */
  mayBeKnown({ subject }: Cause): boolean {
    return this.knownSubjects.has(subject) || this.knownSubjects.has(undefined);
  }

  /** Whether a run with the same symptom has been reduced. */
  hasExplanation({ subject, symptom }: Cause): boolean {
    return [...this.reductions.values()].some(
      ({ cause }) => cause?.subject === subject && cause.symptom === symptom,
    );
  }

  /**
   * All findings: violations first, then crashed runs, then unknown verdicts. Within each class, the fastest to replay comes
   * first.
   */
  get all(): readonly Finding[] {
    if (this.cached !== undefined) return this.cached;
    const byId = new Map<string, Group[]>();
    for (const group of this.groups.values()) {
      const id = this.findingOf(group.cause);
      byId.set(id, [...(byId.get(id) ?? []), group]);
    }
    this.cached = [...byId]
      .map(([id, groups]) => this.merge(id, groups))
      .sort(
        (a, b) =>
          RANK[String(a.valid)]! - RANK[String(b.valid)]! ||
          a.fastest.events - b.fastest.events ||
          (a.id < b.id ? -1 : 1),
      );
    return this.cached;
  }

  /** The finding to which a cause belongs. */
  of(causeId: string): Finding | undefined {
    return this.all.find(({ id, also }) => id === causeId || also.includes(causeId));
  }

  /** The known findings of these subjects that no run has shown. */
  unseen(subjects: ReadonlySet<string>): KnownFinding[] {
    const seen = new Set(this.all.flatMap(({ id, resembles = id }) => [id, resembles]));
    for (const ids of this.formerCrashIds.values()) for (const id of ids) seen.add(id);
    return this.known.filter(
      ({ id, subject }) => !seen.has(id) && (subject === undefined || subjects.has(subject)),
    );
  }

  private entryOf(id: string): KnownFinding | undefined {
    const entry = this.knownById.get(id);
    return entry?.id === id ? entry : undefined;
  }

  private findingOf(cause: Cause): string {
    if (cause.follows !== undefined) {
      const primary = this.findingOf(this.causes.get(cause.follows)!);
      // Merge a consequence into the finding that explains it, with two exceptions. A known finding absorbs only the
      // consequences that its entry lists, and a documented finding absorbs only documented consequences.
      const isAbsorbed = this.entryOf(primary)
        ? [cause.id, ...(cause.formerIds ?? [])].some((id) => this.knownById.has(id))
        : !this.isDocumented(cause.follows);
      if (isAbsorbed) return primary;
    }
    const reduced = this.reductions.get(cause.id)?.cause;
    const formerIds = (cause.isApart && reduced ? [reduced] : [cause, reduced]).flatMap(
      (one) => one?.formerIds ?? [],
    );
    formerIds.unshift(...[...(this.formerCrashIds.get(cause.id) ?? [])].sort());
    const former = this.entryOf(cause.id) ? undefined : formerIds.find((id) => this.entryOf(id));
    if (former !== undefined) return former;
    const crash = this.crashBefore(cause);
    if (crash !== undefined) return crash;
    const { id, subject, documented } = reduced ?? cause;
    if (documented !== undefined) return findingId(subject, 'documented', documented.source);
    // An ID under `also` is not enough: another bug may need the very faults that an earlier reduction removed.
    return reduced !== undefined || this.entryOf(id) ? id : (this.likelyFindingOf(cause) ?? id);
  }

  /**
   * The finding of the crash whose failed restarts this cause is. An error that also occurs without that crash is another bug, and so is
   * an error that the known-findings file lists separately, or does not list under that crash.
   */
  private crashBefore({ id, documented }: Cause): string | undefined {
    const [origin, ...others] = this.restartOrigins.get(id) ?? [];
    const isOnlyOrigin =
      origin !== undefined && others.length === 0 && this.companions.get(id)!.includes(origin);
    const crash = isOnlyOrigin ? this.causes.get(origin) : undefined;
    if (crash === undefined || documented !== undefined || this.entryOf(id)) return undefined;
    const finding = this.findingOf(crash);
    return this.entryOf(finding) === this.knownById.get(id) ? finding : undefined;
  }

  /**
   * The reduced finding that probably explains an unreduced cause. It is never a known finding: a further fault or file may have exposed
   * another bug, and only a reduction can rule that out.
   */
  private likelyFindingOf(cause: Cause): string | undefined {
    const reduced = [...this.reductions.values()].flatMap((reduction) => reduction.cause ?? []);
    if (reduced.some(({ id }) => id === cause.id)) return cause.id;
    const size = ({ faults, files = [] }: Cause) => identifyingFaults(faults).length + files.length;
    return reduced
      .filter((other) => !this.knownById.has(other.id) && mayExplain(other, cause))
      .sort((a, b) => size(b) - size(a) || (a.id < b.id ? -1 : 1))[0]?.id;
  }

  private isDocumented(id: string): boolean {
    return (this.reductions.get(id)?.cause ?? this.causes.get(id)!).documented !== undefined;
  }

  private sightingsOf(group: Group): GroupSighting[] {
    const { spec, fastest } = group;
    const tests = isPath(spec.system) ? pathFrom('.', spec.system) : undefined;
    const of = (cause: Cause, reduction?: Reduction) =>
      variantsIn(cause).map((variant) => {
        // The kind of an unknown verdict is a sentence, whose wording may change.
        const kinds = fastest.valid === false ? variant.kind : undefined;
        const { frame: frames, error: errors, difference: differences, request: requests } = variant;
        const traits = { kinds, frames, errors, differences, requests, tests };
        return { symptom: cause.symptom, traits, variant, group, reduction };
      });
    const reduction = this.reductions.get(group.cause.id);
    // The groups of a cause share its reduction, which has run the file of just one of them.
    const isReduced = reduction?.cause !== undefined && (reduction.system ?? spec.system) === spec.system;
    return [...of(group.cause), ...(isReduced ? of(reduction.cause!, reduction) : [])];
  }

  private merge(id: string, groups: readonly Group[]): Finding {
    const all = groups
      .toSorted((a, b) => (isSmaller(a.fastest, b.fastest) ? -1 : 1))
      .flatMap((group) => this.sightingsOf(group));
    const entry = groups[0]!.fastest.valid === 'crashed' ? undefined : this.entryOf(id);
    const uncovered = entry === undefined ? [] : untriaged(entry, all);
    const shown = uncovered.length > 0 ? uncovered : all;
    const isRestart = ({ group }: GroupSighting) => this.crashBefore(group.cause) === id;
    const primary = shown.filter((one) => one.group.cause.follows === undefined && !isRestart(one));
    const counted = primary.length > 0 ? primary : shown;
    const restarts = shown.filter((one) => isRestart(one) && !counted.includes(one));
    const failedRestarts = [
      ...new Map(restarts.toReversed().map(({ symptom, variant }) => [symptom, variant.summary])).values(),
    ];
    const isUnconfirmed = !entry && groups.every(({ cause }) => this.knownById.has(cause.id));
    const describe = (sightings: readonly GroupSighting[]): Finding => {
      const { documented, ...facts } = this.factsOf(id, sightings);
      const isKnown = entry !== undefined && uncovered.length === 0;
      const isReduced = sightings.some(({ reduction }) => reduction !== undefined);
      return {
        id,
        status: isKnown ? 'known' : documented !== undefined ? 'documented' : 'new',
        ...facts,
        kinds: [...new Set([...facts.kinds, ...shown.map(({ variant }) => variant.kind).sort()])],
        traits: traitsOf(all),
        ...(uncovered.length > 0 && { untriaged: traitsOf(uncovered) }),
        ...(isUnconfirmed &&
          !isReduced &&
          documented === undefined && { resembles: this.knownById.get(sightings[0]!.group.cause.id)!.id }),
        ...(failedRestarts.length > 0 && { failedRestarts }),
        also: [...new Set(groups.map(({ cause }) => cause.id))].filter((other) => other !== id).sort(),
        reference: isKnown ? [entry.reason, entry.link].filter(Boolean).join(' ') : documented?.source,
      };
    };
    const frames = [...new Set(counted.map(({ variant }) => variant.frame))];
    if (frames.filter(Boolean).length < 2) return describe(counted);
    const byFrame = frames.map((frame): Finding => {
      const sightings = counted.filter(({ variant }) => variant.frame === frame);
      // The groups of a cause share its reduction, whichever frame it has.
      const own = sightings.filter(({ group }) => group.cause.variants?.some((one) => one.frame === frame));
      const finding = describe(own.length > 0 ? own : sightings);
      const only = (traits: Traits): Traits => ({
        ...traits,
        frames: traits.frames?.filter((one) => one === frame),
      });
      return {
        ...finding,
        traits: only(finding.traits),
        untriaged: finding.untriaged && only(finding.untriaged),
      };
    });
    return { ...describe(counted), byFrame };
  }

  /** Describes a finding by the smallest of these sightings, which begin with the fastest run. */
  private factsOf(id: string, counted: readonly GroupSighting[]): Facts {
    const [smallest] = counted
      .filter(({ reduction }) => reduction !== undefined)
      .map(({ reduction, variant }) => ({ ...reduction!, cause: reduction!.cause!, variant }))
      .sort(
        (a, b) =>
          Number(a.isUnfinished ?? false) - Number(b.isUnfinished ?? false) ||
          Number(!a.isShrunk) - Number(!b.isShrunk) ||
          a.cause.faults.length - b.cause.faults.length ||
          a.events! - b.events!,
      );
    const { spec, fastest, cause: observed } = counted[0]!.group;
    const { subject, symptom, files = [], documented } = smallest?.cause ?? observed;
    const { kind, summary, isQuoted } = (smallest ?? counted[0]!).variant;
    const groups = [...new Set(counted.map(({ group }) => group))];
    const runs = groups.reduce((sum, { count }) => sum + count, 0);
    const remaining = effectiveFaults(smallest?.cause ?? observed);
    // A run without one of the remaining faults proves that the finding does not need it.
    const [faults = remaining] = counted
      .flatMap(({ group, reduction }) =>
        reduction ? [effectiveFaults(reduction.cause!)] : [...group.faultLists.values()],
      )
      .filter((list) => list.length < remaining.length && list.every((name) => remaining.includes(name)))
      .sort((a, b) => a.length - b.length || (a.join() < b.join() ? -1 : 1));
    const isInconclusive = faults.length > 1 && (smallest?.isInconclusive || faults !== remaining);
    const reduction: Finding['reduction'] = smallest?.isUnfinished
      ? 'unfinished'
      : smallest && isInconclusive
        ? 'inconclusive'
        : undefined;
    const unreduced = groups.find(
      ({ cause }) =>
        smallest &&
        !documented &&
        isWrongData(cause) &&
        cause.id !== id &&
        !cause.formerIds?.includes(id) &&
        !this.reductions.get(cause.id)?.cause,
    );
    return {
      system: spec.system,
      bugs: spec.bugs,
      subject,
      valid: fastest.valid,
      kinds: [kind],
      symptom,
      summary: documented?.about ?? summary,
      ...(isQuoted && documented === undefined && { isQuoted }),
      needs: [
        ...faults,
        ...(observed.trigger === undefined ? [] : [observed.trigger]),
        ...files.map(unsynced),
        ...(smallest?.settings ?? []),
      ],
      isReduced: (smallest !== undefined && reduction === undefined) || observed.trigger !== undefined,
      ...(reduction && { reduction }),
      ...(unreduced?.fastest.run !== undefined && { unreducedRun: unreduced.fastest.run }),
      count: runs || 1,
      ...(runs === 0 && { isProbeOnly: true }),
      fastest,
      smallest: smallest?.run ?? fastest.run,
      documented,
    };
  }
}

function variantsIn({ kind, summary, variants = [{ kind, summary }] }: Cause): readonly Variant[] {
  return variants;
}

/** Runs with the same key form a group. A kind with spaces is a sentence, whose numbers vary from run to run. */
function keyOf(cause: Cause, { system }: Tested): string {
  const variants = variantsIn(cause).map(({ kind, frame, error, difference, request }) =>
    [kind.includes(' ') ? normalized(kind) : kind, frame, error, difference, request].join(),
  );
  return JSON.stringify([cause.id, cause.follows ?? cause.restartsAfter, system, variants.sort()]);
}
