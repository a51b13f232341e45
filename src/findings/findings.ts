import { type Cause, dependsOnFaults, effectiveFaults, isConsequence, isWrongData } from './cause.ts';
import { compare, isCovered, signatureOf } from './compare.ts';
import { describeFinding, isBetterRun, type Source, type Tested, variantsIn } from './describe-finding.ts';
import type { Entry } from './entry.ts';
import { classesOf, NO_FAULT, worstClassOf } from './fault-classes.ts';
import type { Finding, Reduction } from './finding.ts';
import { classId, documentedId } from './finding-id.ts';
import { KnownBugs } from './known.ts';
import { commonPattern, normalized } from './messages.ts';
import { isCounted, isSmaller, type RunSummary } from './run-summary.ts';
import { broadKey, coveringKeys, ISOLATION } from './symptom.ts';

/** The runs that share a case and its traits. */
interface Group {
  readonly spec: Tested;
  /** For a consequence, the group of the failure that explains it. */
  readonly primary: Group | undefined;
  /** Whether the runs can be judged by replays. */
  readonly isReplayable: boolean;
  count: number;
  cause: Cause;
  fastest: RunSummary;
  /** The `commonPattern` of their messages. */
  message: string | undefined;
  readonly faultLists: Map<string, readonly string[]>;
}

/** The store keeps this many runs of each finding, besides those that show something more. */
const KEPT_RUNS = 3;

/** Groups failing runs into findings. The result does not depend on the order of the runs. */
export class Findings {
  /** The results of the judged failures, under any distinct keys. */
  readonly reductions = new Map<string, Reduction>();
  readonly known: KnownBugs;
  private readonly groups = new Map<string, Group>();
  private readonly reductionsByCase = new Map<string, Map<string, Reduction>>();
  /** The former IDs of each crash. Earlier releases named a crash without a message by its last output, which varies between runs. */
  private readonly formerCrashIds = new Map<string, Set<string>>();
  private readonly ids = new Set<string>();
  private readonly symptoms = new Set<string>();
  private readonly keptRuns = new Map<string, number>();
  private cached: readonly Finding[] | undefined;

  constructor(entries: readonly Entry[] = []) {
    this.known = new KnownBugs(entries, this.reductions);
  }

  /** Counts a failing run. Returns the findings that it is the first to show, or the first to show beyond what is known. */
  add(line: RunSummary, spec: Tested, causes: readonly Cause[], isReplayable = false): Finding[] {
    const stateOf = ({ id, status }: Finding) => `${id} ${status}`;
    const keys = causes.map((cause) => this.keyOf(cause, causes, spec, isReplayable));
    const before = keys.some((key) => !this.groups.has(key)) ? new Set(this.all.map(stateOf)) : undefined;
    const added = new Map<Cause, Group>();
    for (const cause of causes.toSorted((a, b) => Number(isConsequence(a)) - Number(isConsequence(b)))) {
      const key = keys[causes.indexOf(cause)]!;
      const primary = added.get(rootOf(cause, causes));
      const group = this.groups.get(key) ?? {
        spec,
        primary,
        isReplayable,
        count: 0,
        cause,
        fastest: line,
        message: cause.message,
        faultLists: new Map(),
      };
      this.groups.set(key, group);
      added.set(cause, group);
      this.ids.add(cause.id);
      this.symptoms.add(symptomOf(cause));
      if (cause.kind === 'crashed')
        this.formerCrashIds.set(
          cause.id,
          new Set([...(this.formerCrashIds.get(cause.id) ?? []), ...(cause.formerIds ?? [])]),
        );
      if (isCounted(line)) group.count++;
      group.message &&= commonPattern(group.message, cause.message ?? '');
      // The kills of a native run are steps of its client.
      if (!line.native) group.faultLists.set(effectiveFaults(cause).join(), effectiveFaults(cause));
      if (isBetterRun(line, group.fastest)) Object.assign(group, { cause, fastest: line });
      if (line.run !== undefined && primary === undefined) {
        const kept = this.keptKeyOf(group);
        this.keptRuns.set(kept, (this.keptRuns.get(kept) ?? 0) + 1);
      }
    }
    this.cached = undefined;
    return before === undefined ? [] : this.all.filter((finding) => !before.has(stateOf(finding)));
  }

  /** Whether the store should keep a run that is about to be added. With `keepsSmallest`, each finding gets its smallest run. */
  needsRun(
    line: RunSummary,
    spec: Tested,
    causes: readonly Cause[],
    isReplayable: boolean,
    keepsSmallest: boolean,
  ): boolean {
    return causes.some((cause) => {
      if (isConsequence(cause)) return false;
      const group = this.groups.get(this.keyOf(cause, causes, spec, isReplayable));
      if (keepsSmallest && (group === undefined || isSmaller(line, group.fastest))) return true;
      const kept = this.keptRuns.get(this.keptKeyOf({ spec, cause, isReplayable, primary: undefined }));
      return (kept ?? 0) < KEPT_RUNS;
    });
  }

  /** Adds the result of a judgement. Those without a cause share a record for each case, so that the records do not grow with their number. */
  record(reduction: Reduction): void {
    const { of, cause, isUndecided, explainedBy = isUndecided ? 'undecided' : 'known' } = reduction;
    const key = `${of}: ${cause === undefined ? explainedBy : this.reductions.size}`;
    const earlier = this.reductions.get(key);
    const sum = (field: 'trials' | 'took') => (reduction[field] ?? 0) + (earlier?.[field] ?? 0);
    const sums = { trials: sum('trials'), took: sum('took'), repeats: 1 + (earlier?.repeats ?? 0) };
    this.addReduction(key, cause === undefined ? { ...reduction, ...sums } : reduction);
  }

  addReduction(key: string, reduction: Reduction): void {
    this.reductions.set(key, reduction);
    const of = reduction.of ?? key;
    this.reductionsByCase.set(of, (this.reductionsByCase.get(of) ?? new Map()).set(key, reduction));
    this.known.refresh();
    this.cached = undefined;
  }

  /** Identifies the failures that the same known bugs can explain, so that judging one of them says much about the others. */
  caseOf(cause: Cause): string {
    if (!dependsOnFaults(cause) && !cause.documented) return cause.id;
    const settings = this.known
      .accepted(cause)
      .filter(
        (one) =>
          one.settings.length > 0 &&
          compare(one, { symptom: cause.symptom, settings: signatureOf(cause).settings }) !== 'other',
      );
    const parts = [
      cause.id,
      ...classesOf(effectiveFaults(cause)),
      ...settings.map(({ id }) => id),
      ...(cause.lost ?? []),
    ];
    return [...parts, ...(cause.documented ? [cause.symptom] : [])].join(', ');
  }

  /** The results of judging the failures of this cause's case. */
  reductionsOf(cause: Cause): Reduction[] {
    const own = this.reductionsByCase.get(this.caseOf(cause))?.values() ?? [];
    const former = this.reductions.get(cause.id);
    return [...new Set([...own, ...(former && former.of === undefined ? [former] : [])])];
  }

  /** Whether replays have decided a failure of this cause's case. */
  isJudged(cause: Cause): boolean {
    return this.reductionsOf(cause).some(({ isUndecided }) => !isUndecided);
  }

  /** The entry that covers a cause by its ID. */
  entryOf(cause: Cause): Entry | undefined {
    const crashIds = this.formerCrashIds.get(cause.id);
    return this.known.entryWithIdOf(cause, crashIds && [...(cause.formerIds ?? []), ...crashIds].sort());
  }

  /** Whether every cause is known, documented, or was seen in an earlier run. */
  areRepeated(causes: readonly Cause[]): boolean {
    const isRepeated = (cause: Cause) =>
      cause.documented ||
      this.ids.has(cause.id) ||
      this.entryOf(cause) ||
      this.known.suspectsOf(cause).length > 0;
    return causes.length > 0 && causes.every(isRepeated);
  }

  /** Whether every cause is repeated, or has a symptom that an earlier failure can explain. */
  haveOldSymptoms(causes: readonly Cause[]): boolean {
    return (
      causes.length > 0 && causes.every((cause) => this.hasSymptomOf(cause) || this.areRepeated([cause]))
    );
  }

  /** Whether a run has shown this symptom, or one that covers it. */
  hasSymptomOf(cause: Pick<Cause, 'subject' | 'symptom'>): boolean {
    return coveringKeys(cause.symptom).some((symptom) => this.symptoms.has(symptomOf({ ...cause, symptom })));
  }

  /** All findings: wrong data, crashes of the system, outages, crashed runs, and then unknown verdicts. Ties go to the faster replay. */
  get all(): readonly Finding[] {
    if (this.cached !== undefined) return this.cached;
    const byId = new Map<string, Source[]>();
    const add = (id: string, source: Source) => byId.getOrInsert(id, []).push(source);
    const placed = new Set<Reduction>();
    for (const group of [...this.groups.values()].sort((a, b) =>
      isBetterRun(a.fastest, b.fastest) ? -1 : 1,
    )) {
      const id = this.idOf(group);
      let { count } = group;
      for (const reduction of group.primary ? [] : this.reductionsOf(group.cause)) {
        const { cause, original = group.fastest, system = group.spec.system } = reduction;
        if (cause === undefined || placed.has(reduction) || system !== group.spec.system) continue;
        placed.add(reduction);
        const own = this.known.findingOf(reduction);
        // The reduced failure may turn out to be another bug than the other failures of its case.
        const moved = own !== id && isCounted(original) ? 1 : 0;
        count -= moved;
        add(own, {
          spec: group.spec,
          count: moved,
          cause,
          fastest: original,
          reduction,
          message: cause.message,
          faultLists: new Map([['', effectiveFaults(cause)]]),
        });
      }
      add(id, { ...group, count: Math.max(0, count), isUndecided: this.isUndecided(group, id) });
    }
    this.cached = [...byId]
      .map(([id, sources]) => describeFinding(id, sources, this.known))
      .sort((a, b) => rankOf(a) - rankOf(b) || a.fastest.events - b.fastest.events || (a.id < b.id ? -1 : 1));
    return this.cached;
  }

  /** The finding to which a cause with this ID belongs. */
  of(causeId: string): Finding | undefined {
    return this.all.find(({ id }) => id === causeId) ?? this.all.find(({ also }) => also.includes(causeId));
  }

  /** The findings of a run that was added with these arguments. */
  ofRun(spec: Tested, causes: readonly Cause[], isReplayable = false): Finding[] {
    const ids = causes.map((cause) =>
      this.idOf(this.groups.get(this.keyOf(cause, causes, spec, isReplayable))!),
    );
    return this.all.filter(({ id }) => ids.includes(id));
  }

  /** The known findings of these subjects that no run has shown. */
  unseen(subjects: ReadonlySet<string>): Entry[] {
    const seen = new Set(this.all.map(({ id }) => id));
    for (const { cause } of this.groups.values()) {
      // A failure has the ID of its worst fault, although it may be another bug than the entry with that ID.
      if (this.known.entry(cause.id)?.needs !== undefined && cause.lost !== undefined) continue;
      for (const id of [cause.id, ...(cause.formerIds ?? [])]) seen.add(id);
      for (const id of this.formerCrashIds.get(cause.id) ?? []) seen.add(id);
    }
    return this.known.entries.filter(
      ({ id, subject }) => !seen.has(id) && (subject === undefined || subjects.has(subject)),
    );
  }

  /** The finding of a group. If reductions have moved all its runs to other findings, it follows them. */
  private idOf(group: Group): string {
    if (group.primary !== undefined) return this.idOf(group.primary);
    const id = this.findingOf(group);
    const reductions = this.reductionsOf(group.cause);
    const ids = reductions.flatMap((one) => (one.cause ? this.known.findingOf(one) : []));
    const hasMoved =
      ids.length > 0 && ids.length === reductions.length && ids.length >= group.count && !ids.includes(id);
    return hasMoved && this.known.entry(id) && group.cause.lost ? ids[0]! : id;
  }

  private findingOf({
    cause,
    primary,
    isReplayable,
  }: Pick<Group, 'cause' | 'primary' | 'isReplayable'>): string {
    if (primary !== undefined) return this.findingOf(primary);
    const reductions = this.reductionsOf(cause);
    const former = reductions.find((one) => one.cause !== undefined && one.of === undefined);
    if (cause.documented && !former) return documentedId(cause.subject, cause.documented.source);
    const entry = this.entryOf(cause);
    if (entry !== undefined && (entry.needs === undefined || !dependsOnFaults(cause))) return entry.id;
    if (former !== undefined) return this.known.findingOf(former);
    if (!dependsOnFaults(cause)) return cause.id;
    const worst = worstClassOf(effectiveFaults(cause));
    // Without a replay, nothing can show that a failure does without its worst fault.
    const suspect = this.known
      .suspectsOf(cause)
      .find(
        (bug) =>
          isReplayable || (isCovered(bug, signatureOf(cause)) && [worst, NO_FAULT].includes(bug.needs)),
      );
    if (suspect !== undefined) return suspect.id;
    const explained = reductions.flatMap(({ explainedBy }) => explainedBy ?? []).sort();
    const reduced = reductions.flatMap((one) => (one.cause ? this.known.findingOf(one) : [])).sort();
    const ids = coveringKeys(cause.symptom).map((key) => classId(cause.subject, key, worst));
    const id = this.currentId(explained[0]) ?? reduced[0];
    if (id !== undefined) return id;
    const own = entry?.id ?? ids.find((one) => this.ids.has(one)) ?? cause.id;
    // An entry with this ID and with files is no suspect, so the failure has lost other files.
    return this.known.entry(own)?.files ? classId(cause.subject, cause.symptom, worst, [], cause.lost) : own;
  }

  /** Whether runs belong to an entry only on suspicion. The campaigns of releases up to 0.10.0, whose causes lack `lost`, keep their verdicts. */
  private isUndecided({ cause, primary, isReplayable }: Group, id: string): boolean {
    const bug = this.known.accepted(cause).find((one) => one.id === id);
    if (bug === undefined || primary !== undefined || !isReplayable || cause.lost === undefined) return false;
    if (this.entryOf(cause)?.id === id && this.known.entry(id)!.needs === undefined) return false;
    return effectiveFaults(cause).length + bug.settings.length > 0 && !this.isJudged(cause);
  }

  /** The finding into which a later reduction may have merged this one. */
  private currentId(id: string | undefined): string | undefined {
    const reduction = id && [...this.reductions.values()].find(({ cause }) => cause?.id === id);
    return reduction ? this.known.findingOf(reduction) : id;
  }

  private keyOf(cause: Cause, causes: readonly Cause[], spec: Tested, isReplayable: boolean): string {
    const root = rootOf(cause, causes);
    const ownKey = (one: Cause) => [
      this.caseOf(one),
      this.known.entryWithIdOf(one)?.id,
      one.symptom,
      traitKeyOf(one),
    ];
    return JSON.stringify([spec.system, isReplayable, ownKey(cause), root === cause || ownKey(root)]);
  }

  /** Runs with one such key are interchangeable for a reader. */
  private keptKeyOf(group: Pick<Group, 'spec' | 'cause' | 'primary' | 'isReplayable'>): string {
    const { cause, spec } = group;
    const isCovered = dependsOnFaults(cause) && cause.symptom !== ISOLATION;
    return JSON.stringify([this.findingOf(group), spec.system, isCovered || traitKeyOf(cause)]);
  }
}

/** The cause that explains a consequence, directly or through others. Any other cause is its own root. */
function rootOf(cause: Cause, causes: readonly Cause[]): Cause {
  const target = cause.follows ?? cause.restartsAfter;
  const others = causes.filter((other) => other !== cause);
  const matches = others.filter(({ id }) => id === target);
  const next = matches.find((one) => !isConsequence(one)) ?? matches[0];
  return next === undefined ? cause : rootOf(next, others);
}

/** A kind with spaces is a sentence, whose numbers vary from run to run. */
function traitKeyOf(cause: Cause): string[] {
  return variantsIn(cause)
    .map(({ kind, frame, error, difference, request }) =>
      [
        kind.includes(' ') ? normalized(kind) : kind,
        frame,
        error,
        difference,
        request,
        cause.upstream?.link,
      ].join(),
    )
    .sort();
}

function symptomOf({ subject, symptom }: Pick<Cause, 'subject' | 'symptom'>): string {
  return `${subject} ${broadKey(symptom)}`;
}

function rankOf({ valid, kinds: [kind = ''] }: Finding): number {
  if (valid !== false) return valid === 'crashed' ? 3 : 4;
  return isWrongData({ kind }) ? 0 : kind === 'crashed' ? 1 : 2;
}
