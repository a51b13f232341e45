import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { isSimulated } from '../../core/world/world.ts';
import {
  type Cause,
  dependsOnFaults,
  effectiveFaults,
  isConsequence,
  isWrongData,
} from '../../findings/cause.ts';
import { compare, signatureOf } from '../../findings/compare.ts';
import { NO_FAULT, severityOf, worstClassOf } from '../../findings/fault-classes.ts';
import { POWER_LOSS } from '../../findings/fault-names.ts';
import type { Findings } from '../../findings/findings.ts';
import type { KnownBug } from '../../findings/known.ts';
import { isSmaller, type RunSummary } from '../../findings/run-summary.ts';
import { broadKey, explainingKeys, LOSS } from '../../findings/symptom.ts';
import type { WholeRun } from '../executor/chunk.ts';
import { isSlow } from './script-trials.ts';

/** The shares of a campaign's time on its threads for all reductions, and for those that decide which findings of wrong data there are. */
const SHARE = { usual: 0.15, urgent: 0.35 };

/** Even a short campaign may spend this long on reductions, in ms. */
const MIN_TIME = { usual: 20_000, urgent: 45_000 };

/** The longest time into a campaign for which the reduction of an outage waits, in ms. */
const MAX_OUTAGE_DELAY = 300_000;

/** After its last run, a campaign may make this many trials per run, and these further trials. */
const FINAL_TRIALS = { perRun: 1 / 3, simulated: 400, traced: 60 };

/** The most failing runs that wait: for each case, and in memory. */
const MAX_WAITING = { perCase: 3, inMemory: 100 };

/** After this many replays without a verdict, further failures of a case lose their priority. */
const MAX_UNDECIDED = 3;

/** Why a failure waits, the most pressing reason first. The first two decide the findings and the exit code. */
const NEED = { class: 0, firstReplay: 1, explanation: 2, furtherReplay: 3 } as const;
type Need = (typeof NEED)[keyof typeof NEED];

/** The times of a campaign, in ms. */
export interface TimeBudget {
  /** The time limit; infinite if there is none. */
  readonly limit: number;
  elapsed(): number;
  /** The time that its runs have taken on their threads. */
  runTime(): number;
}

/** A failing run that awaits its judgement. Without `whole`, the run is only in the store. */
export interface Waiting {
  readonly test: ResolvedSpec;
  readonly cause: Cause;
  readonly line: RunSummary;
  readonly whole: WholeRun | undefined;
}

/** Whether a run can be replayed as a script. Real-time runs do not replay, and a script cannot express crash points and trials. */
export function isReplayable({ world, crash, interleave, trial }: TestSpec, line: RunSummary): boolean {
  const isSearch = (crash ?? interleave ?? trial ?? line.trials) !== undefined;
  // A native failure has been shrunk already.
  return isSimulated(world) && !isSearch && line.native?.failure === undefined;
}

/** Chooses which failing runs of a campaign are judged and reduced, and when. */
export class ReductionQueue {
  /** The ms that trials have taken in this process and in earlier ones, also for active reductions. */
  spent = 0;
  /** Whether the findings will become entries, so that each needs a complete reduction. */
  readonly mustFinish: boolean;
  private readonly findings: Findings;
  private readonly budget: TimeBudget;
  private readonly waiting = new Map<string, Waiting[]>();
  private readonly active = new Map<Waiting, Need>();

  constructor(findings: Findings, budget: TimeBudget, mustFinish = false) {
    this.mustFinish = mustFinish;
    this.budget = budget;
    this.findings = findings;
  }

  get activeCount(): number {
    return this.active.size;
  }

  /** Whether a failure waits, or is being judged, on which the findings depend. */
  get isUndecided(): boolean {
    const needs = [...this.active.values(), ...this.firstOfEachCase().map(({ cause }) => this.needOf(cause))];
    return needs.some(isUrgent);
  }

  /** Whether the first judgement of this cause's case is still to come. */
  isPending(cause: Cause): boolean {
    const key = this.findings.caseOf(cause);
    const isQueued =
      this.waiting.has(key) || [...this.active.keys()].some((one) => this.findings.caseOf(one.cause) === key);
    return isQueued && !this.findings.isJudged(cause);
  }

  offer(line: RunSummary, test: ResolvedSpec, whole?: WholeRun): void {
    if (!isReplayable(test.spec, line)) return;
    for (const cause of line.causes ?? []) {
      if (this.needOf(cause) === undefined) continue;
      const key = this.findings.caseOf(cause);
      const queued = this.waiting.get(key) ?? [];
      const inMemory = [...this.waiting.values()].flat().filter((one) => one.whole !== undefined).length;
      const hasRoom = inMemory < MAX_WAITING.inMemory || (queued.length === 0 && line.run === undefined);
      if (line.run === undefined && !(hasRoom && whole)) continue;
      const runs = [...queued, { test, cause, line, whole: hasRoom ? whole : undefined }];
      runs.sort((a, b) => (isSmaller(a.line, b.line) ? -1 : 1));
      this.waiting.set(key, runs.slice(0, dependsOnFaults(cause) ? MAX_WAITING.perCase : 1));
    }
  }

  /** Removes a run from the queue, unless only its replays can decide whether it is known, or it will become an entry. */
  withdraw(line: RunSummary): void {
    if (this.mustFinish) return;
    for (const [key, queued] of this.waiting) {
      const others = queued.filter((one) => one.line !== line || this.mayBeKnown(one.cause));
      if (others.length > 0) this.waiting.set(key, others);
      else this.waiting.delete(key);
    }
  }

  /**
   * Removes the failure whose turn it is, and counts it as active until `finish`. Between the runs of a campaign, reductions get a share of
   * its time. After the last run, they get a number of trials, and after the time limit, only the urgent ones remain.
   */
  take(phase: 'between runs' | 'after the runs' | 'overdue', runs: number): Waiting | undefined {
    const next = this.next(phase === 'between runs');
    if (next === undefined) return undefined;
    const { cause, whole, test } = next;
    const need = this.needOf(cause)!;
    const isTraced = whole === undefined ? test.spec.world === 'virtual' : isSlow(whole);
    const trials = [...this.findings.reductions.values()].reduce((sum, one) => sum + (one.trials ?? 0), 0);
    const isDue =
      isUrgent(need) ||
      (phase === 'between runs'
        ? this.spent <= SHARE.usual * (this.budget.runTime() + this.spent)
        : phase === 'after the runs' &&
          trials <= runs * FINAL_TRIALS.perRun + FINAL_TRIALS[isTraced ? 'traced' : 'simulated']);
    if (!isDue) return undefined;
    const key = this.findings.caseOf(cause);
    const others = this.waiting.get(key)!.filter((one) => one !== next);
    if (others.length > 0) this.waiting.set(key, others);
    else this.waiting.delete(key);
    this.active.set(next, need);
    return next;
  }

  finish(taken: Waiting): void {
    this.active.delete(taken);
  }

  /** Whether reductions have used their share of the whole campaign. A failure that may be known would fail the job, so it has no limit. */
  isOutOfTime(cause: Cause): boolean {
    if (this.mayBeKnown(cause)) return false;
    const { limit, elapsed } = this.budget;
    // Each trial of an outage waits out the recovery bound, so a larger share would seldom finish its reduction either.
    return this.exceeds(dependsOnFaults(cause) && isWrongData(cause) ? 'urgent' : 'usual', limit / elapsed());
  }

  /** With a time limit, a new outage waits for a while, so that its costly reduction does not delay the search for wrong data. */
  private isEarlyFor(cause: Cause): boolean {
    const { limit, elapsed } = this.budget;
    if (!dependsOnFaults(cause) || isWrongData(cause) || this.mayBeKnown(cause)) return false;
    return Number.isFinite(limit) && elapsed() < Math.min(limit / 2, MAX_OUTAGE_DELAY);
  }

  mayBeKnown(cause: Cause): boolean {
    return this.findings.known.accepted(cause).length > 0 || cause.documented !== undefined;
  }

  /** Whether reductions have taken more than their share of this multiple of the time so far. */
  exceeds(share: keyof typeof SHARE, multiple = 1): boolean {
    return (
      this.spent > Math.max(MIN_TIME[share], SHARE[share] * multiple * (this.budget.runTime() + this.spent))
    );
  }

  /** The known bugs that may explain a failure. If the file is being updated, an entry that lacks evidence first gets a reduction. */
  knownFor(cause: Cause): readonly KnownBug[] {
    const { known, reductions } = this.findings;
    if (!this.mustFinish) return known.of(cause);
    const isSettled = ({ id, isAccepted, needs, files }: KnownBug) =>
      (isAccepted && !known.entry(id)!.after && (needs !== POWER_LOSS || files || !dependsOnFaults(cause))) ||
      reductions.values().some((one) => one.cause && !one.isUnfinished && known.findingOf(one) === id);
    return known.of(cause).filter(isSettled);
  }

  /** Undefined if a failure needs no replay. */
  private needOf(cause: Cause): Need | undefined {
    const { findings, mustFinish } = this;
    if (isConsequence(cause)) return undefined;
    if (cause.documented) return cause.documented.after === undefined ? undefined : NEED.furtherReplay;
    const entry = findings.entryOf(cause);
    if (entry !== undefined && entry.needs === undefined && (!mustFinish || !dependsOnFaults(cause)))
      return undefined;
    const isJudged = findings
      .reductionsOf(cause)
      .some(({ isUndecided, isUnfinished, repeats = 1 }) =>
        isUndecided ? repeats >= MAX_UNDECIDED : !(isUnfinished && mustFinish),
      );
    const suspects = this.knownFor(cause).filter((bug) => compare(bug, signatureOf(cause)) !== 'other');
    if (!dependsOnFaults(cause)) {
      if (isJudged || entry?.needs === NO_FAULT) return undefined;
      return entry !== undefined || mustFinish ? NEED.firstReplay : NEED.explanation;
    }
    const worst = worstClassOf(effectiveFaults(cause));
    // Such a failure cannot change the exit code, which an entry's failure can.
    const isTypical =
      suspects.every(({ isAccepted }) => !isAccepted) &&
      suspects.some(({ needs, symptom }) => needs === worst && symptom === broadKey(cause.symptom));
    if (isJudged || isTypical) return NEED.furtherReplay;
    return suspects.length === 0 ? NEED.class : NEED.firstReplay;
  }

  private firstOfEachCase(): Waiting[] {
    return [...this.waiting.values()].map(([first]) => first!);
  }

  /**
   * Losses come first, because they explain other symptoms, and then the runs with the mildest faults, whose classes are the easiest to
   * find. While one failure gets its class, others that it may explain wait. With `keepsShares`, so do those that may not use time now.
   */
  private next(keepsShares: boolean): Waiting | undefined {
    const isBlocked = ({ cause }: Waiting) =>
      [...this.active].some(
        ([{ cause: other }, need]) =>
          (need === NEED.class &&
            other.subject === cause.subject &&
            explainingKeys(cause.symptom).includes(broadKey(other.symptom))) ||
          (need !== NEED.furtherReplay && this.findings.caseOf(other) === this.findings.caseOf(cause)),
      );
    const ranked = this.firstOfEachCase().flatMap((waiting) => {
      const { cause, line } = waiting;
      const need = this.needOf(cause);
      if (need === undefined) this.waiting.delete(this.findings.caseOf(cause));
      if (
        need === undefined ||
        isBlocked(waiting) ||
        (keepsShares && (this.isOutOfTime(cause) || this.isEarlyFor(cause)))
      )
        return [];
      const faults = effectiveFaults(cause);
      const judged = this.findings.reductionsOf(cause).reduce((sum, { repeats = 1 }) => sum + repeats, 0);
      const danger = broadKey(cause.symptom) === LOSS ? 0 : isWrongData(cause) ? 1 : 2;
      return {
        waiting,
        rank: [need, judged, danger, severityOf(worstClassOf(faults)), faults.length, line.events],
      };
    });
    return ranked.sort(
      (a, b) =>
        a.rank.map((value, i) => value - b.rank[i]!).find((difference) => difference !== 0) ??
        (isSmaller(a.waiting.line, b.waiting.line) ? -1 : 1),
    )[0]?.waiting;
  }
}

function isUrgent(need: Need | undefined): boolean {
  return need === NEED.class || need === NEED.firstReplay;
}
