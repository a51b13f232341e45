import { nameIn } from '../../../../checkers/blind-spot.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import { isSmaller, type RunSummary } from '../chunk.ts';
import { type Cause, findingId, mayExplain, systemOf } from './causes.ts';
import { identifyingFaults } from './fault-names.ts';
import type { KnownFinding } from './known-findings.ts';
import { unsynced } from './lost-files.ts';
import { normalized } from './symptoms.ts';

/** The result of reducing a failing run. `cause` is absent if no script reproduced the symptom. Plain JSON data. */
export interface Reduction {
  /** The number of runs that the reduction took. */
  readonly trials?: number | undefined;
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
  /** `known`: the known-findings file lists it. `documented`: the system's documentation allows it. */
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
  /**
   * The faults, lost files and settings that the finding needs. Unless `isReduced`, these are all that preceded it in the
   * fastest run.
   */
  readonly needs: readonly string[];
  readonly isReduced: boolean;
  /** The number of runs that show it. */
  readonly count: number;
  /** The campaign's run whose replay takes the fewest events. */
  readonly fastest: RunSummary;
  /** The ID of the smallest stored run: a reduced one, or else the fastest. */
  readonly smallest: string | undefined;
  /** The IDs of other causes that turned out to be this finding. */
  readonly also: readonly string[];
  /** The reason from the known-findings file, or the source that documents the weakness. */
  readonly reference?: string | undefined;
}

/** The runs that share a cause. */
interface Group {
  readonly spec: TestSpec;
  readonly kinds: Set<string>;
  count: number;
  cause: Cause;
  fastest: RunSummary;
}

const RANK: Readonly<Record<string, number>> = { false: 0, crashed: 1, unknown: 2 };

/** Groups the failing runs of a campaign into findings. The result does not depend on the order of the runs. */
export class Findings {
  /** The reductions so far, keyed by the ID of the reduced cause. */
  readonly reductions = new Map<string, Reduction>();
  readonly known: readonly KnownFinding[];
  private readonly knownById = new Map<string, KnownFinding>();
  private readonly groups = new Map<string, Group>();
  private cached: readonly Finding[] | undefined;

  constructor(known: readonly KnownFinding[] = []) {
    this.known = known;
    for (const entry of known) for (const id of entry.also ?? []) this.knownById.set(id, entry);
    for (const entry of known) this.knownById.set(entry.id, entry);
  }

  /** Counts a failing run. Returns the findings that it is the first to show. */
  add(line: RunSummary, spec: TestSpec, causes: readonly Cause[]): Finding[] {
    const isFirst = causes.some((cause) => !this.groups.has(keyOf(cause)));
    const before = isFirst ? new Set(this.all.map(({ id }) => id)) : undefined;
    for (const cause of causes) {
      const group = this.groups.get(keyOf(cause)) ?? {
        spec,
        kinds: new Set(),
        count: 0,
        cause,
        fastest: line,
      };
      this.groups.set(keyOf(cause), group);
      group.count++;
      group.kinds.add(cause.kind);
      if (isSmaller(line, group.fastest)) Object.assign(group, { cause, fastest: line });
    }
    this.cached = undefined;
    return before === undefined ? [] : this.all.filter(({ id }) => !before.has(id));
  }

  addReduction(id: string, reduction: Reduction): void {
    this.reductions.set(id, reduction);
    this.cached = undefined;
  }

  /** Whether every cause is known, documented, or was seen in an earlier run. */
  areRepeated(causes: readonly Cause[]): boolean {
    const isRepeated = (cause: Cause) =>
      cause.documented !== undefined || this.knownById.has(cause.id) || this.groups.has(keyOf(cause));
    return causes.length > 0 && causes.every(isRepeated);
  }

  needsReduction({ id, follows }: Cause): boolean {
    return follows === undefined && !this.reductions.has(id) && this.knownById.get(id)?.id !== id;
  }

  /** Whether the known-findings file lists this cause. */
  isListed({ id }: Cause): boolean {
    return this.knownById.has(id);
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
    const seen = new Set(this.all.map(({ id }) => id));
    return this.known.filter(
      ({ id, subject }) => !seen.has(id) && (subject === undefined || subjects.has(subject)),
    );
  }

  private findingOf(cause: Cause): string {
    if (cause.follows !== undefined) {
      const primary = this.findingOf(this.groups.get(cause.follows)!.cause);
      // Merge a consequence into the finding that explains it, with two exceptions. A known finding absorbs only the
      // consequences that its entry lists, and a documented finding absorbs only documented consequences.
      const isAbsorbed =
        this.knownById.get(primary)?.id === primary
          ? this.knownById.has(cause.id)
          : !this.isDocumented(cause.follows);
      if (isAbsorbed) return primary;
    }
    const reduced = this.reductions.get(cause.id)?.cause;
    const { id, subject, documented } = reduced ?? cause;
    if (documented !== undefined) return findingId(subject, 'documented', documented.source);
    if (reduced !== undefined) return id;
    return this.knownById.get(id)?.id ?? this.likelyFindingOf(cause) ?? id;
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
      .filter((other) => !this.isListed(other) && mayExplain(other, cause))
      .sort((a, b) => size(b) - size(a) || (a.id < b.id ? -1 : 1))[0]?.id;
  }

  private isDocumented(id: string): boolean {
    return (this.reductions.get(id)?.cause ?? this.groups.get(id)!.cause).documented !== undefined;
  }

  private merge(id: string, groups: readonly Group[]): Finding {
    const bySize = groups.toSorted((a, b) => (isSmaller(a.fastest, b.fastest) ? -1 : 1));
    const primaryGroups = bySize.filter(({ cause }) => cause.follows === undefined);
    const counted = primaryGroups.length > 0 ? primaryGroups : bySize;
    const { spec, fastest, cause: observedCause } = counted[0]!;
    const [reduction] = counted
      .flatMap(({ cause }) => this.reductions.get(cause.id) ?? [])
      .filter(({ cause }) => cause !== undefined)
      .sort((a, b) => a.cause!.faults.length - b.cause!.faults.length || a.events! - b.events!);
    const {
      subject,
      symptom,
      kind,
      summary,
      faults,
      files = [],
      documented,
    } = reduction?.cause ?? observedCause;
    const entry =
      fastest.valid === 'crashed' ? undefined : this.known.find((candidate) => candidate.id === id);
    return {
      id,
      status: entry !== undefined ? 'known' : documented !== undefined ? 'documented' : 'new',
      system: spec.system,
      bugs: spec.bugs,
      subject,
      valid: fastest.valid,
      kinds: [...new Set([kind, ...groups.flatMap(({ kinds }) => [...kinds]).sort()])],
      symptom,
      summary: documented?.about ?? summary,
      needs: [...faults, ...files.map(unsynced), ...(reduction?.settings ?? [])],
      isReduced: reduction !== undefined,
      count: counted.reduce((sum, { count }) => sum + count, 0),
      fastest,
      smallest: reduction?.run ?? fastest.run,
      also: [...new Set(groups.map(({ cause }) => cause.id))].filter((other) => other !== id).sort(),
      reference:
        entry === undefined ? documented?.source : [entry.reason, entry.link].filter(Boolean).join(' '),
    };
  }
}

function keyOf({ id, follows }: Cause): string {
  return follows === undefined ? id : `${id} ${follows}`;
}

/**
 * Derives causes from a run's index line alone, for a run without anomalies or a line stored by release 0.3.0 or earlier.
 * Each reason for an unknown verdict is a separate cause. With `splitsKinds`, so is each anomaly kind.
 */
export function causesFromSummary(
  { valid, kinds = [], names }: RunSummary,
  spec: TestSpec,
  splitsKinds: boolean,
): Cause[] {
  const subject = systemOf(spec);
  const selectedKinds = valid === 'unknown' || (splitsKinds && valid === false) ? kinds : kinds.slice(0, 1);
  const causes = (selectedKinds.length > 0 ? selectedKinds : ['failure']).map((kind) => {
    const symptom = `${valid} ${valid === false ? kind : (nameIn(names, kind) ?? normalized(kind))}`;
    return { id: findingId(subject, symptom), subject, symptom, kind, summary: '', faults: [] };
  });
  return causes.filter(({ id }, i) => causes.findIndex((other) => other.id === id) === i);
}
