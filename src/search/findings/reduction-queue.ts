import { join } from 'node:path';
import type { Cell } from '../../core/spec/campaign/campaign.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { isSimulated } from '../../core/world/world.ts';
import { keepRecipe, keepSymptom } from '../../run/stored-runs/recipe-spec.ts';
import { resolveStoredSpec } from '../../run/stored-runs/resolve-stored-spec.ts';
import { isFile } from '../../store/plain-file.ts';
import { SPEC_FILE } from '../../store/run-folder.ts';
import type { Store } from '../../store/store.ts';
import {
  type Executor,
  isSmaller,
  type RunReport,
  type RunSummary,
  type WholeRun,
} from '../campaign/chunk.ts';
import { declaredCrashLimit } from '../crash-points/search.ts';
import { type Cause, isWrongData } from './causes.ts';
import type { Findings, Reduction } from './findings.ts';
import { type Failing, isSlow, reduce } from './reduce.ts';
import { shrinkFinding } from './shrink-finding.ts';

/** The share of a campaign's time on its threads that goes to reductions. */
const SHARE = 0.15;

/** The share for a cause that may reduce to a known finding. It fails the campaign until it does, so its reduction is also never cut short. */
const DECISIVE_SHARE = 0.5;

/** Even a short campaign may finish reductions and shrink runs for this long in all, in ms. */
const MIN_TIME = 20_000;

/** After its last run, a campaign may make this many trials per run, and these further trials. */
const FINAL_TRIALS = { perRun: 1 / 3, simulated: 400, traced: 30 };

/** The times of a campaign, in ms. */
export interface TimeBudget {
  /** The time limit; infinite if there is none. */
  readonly limit: number;
  elapsed(): number;
  /** The time that its runs have taken on their threads. */
  runTime(): number;
}

export interface ReductionOptions {
  /** Whether the campaign will make no more runs. */
  readonly isFinal: boolean;
  isStopped(): boolean;
  /** Receives each stored trial that has shown something which no run of the campaign has. */
  onOtherFailure(line: RunSummary, whole: WholeRun): void;
}

/** The most failing runs that wait in memory. */
const MAX_WAITING = 100;

/** A failing run that awaits reduction. After a campaign resumes, the run is only in the store and `whole` is undefined. */
interface Waiting extends Omit<Failing, 'whole'> {
  readonly line: RunSummary;
  readonly whole: WholeRun | undefined;
}

/** Queues a campaign's failing runs for reduction. It keeps the smallest run of each cause that is neither reduced nor known. */
export class ReductionQueue {
  private readonly findings: Findings;
  private readonly store: Store;
  private readonly waiting = new Map<string, Waiting>();
  private current: Cause | undefined;
  private readonly budget: TimeBudget;

  constructor(findings: Findings, store: Store, budget: TimeBudget) {
    this.budget = budget;
    this.findings = findings;
    this.store = store;
  }

  get isBusy(): boolean {
    return this.current !== undefined;
  }

  /** Whether an undocumented cause waits or is being reduced. Until that is done, its finding's ID is provisional. */
  get hasProvisionalIds(): boolean {
    const causes = [this.current, ...[...this.waiting.values()].map(({ cause }) => cause)];
    return causes.some((cause) => cause !== undefined && cause.documented === undefined);
  }

  has(id: string): boolean {
    return this.waiting.has(id) || id === this.current?.id;
  }

  offer(line: RunSummary, { resolved: test }: Cell, whole?: WholeRun): void {
    // Skip real-time runs, which do not replay, and crash points and trials, which a script cannot express.
    const { world, crash, interleave, trial } = test.spec;
    if (!isSimulated(world) || (crash ?? interleave ?? trial) !== undefined || line.run === undefined) return;
    const isSteered = line.trial !== undefined && line.trials === undefined;
    if (!isSteered && declaredCrashLimit(test) !== undefined) return;
    // A native failure has been shrunk already.
    if (line.native?.failure !== undefined) return;
    for (const cause of line.causes ?? []) {
      if (cause.id === this.current?.id || !this.findings.needsReduction(cause)) continue;
      const queued = this.waiting.get(cause.id);
      if (queued === undefined ? this.waiting.size < MAX_WAITING : isSmaller(line, queued.line))
        this.waiting.set(cause.id, { test, cause, whole, line });
    }
  }

  /** Whether a reduction may start after this many runs. `isFinal` means that the campaign will make no more runs. */
  isDue(runs: number, isFinal: boolean): boolean {
    const next = this.next();
    if (next === undefined || this.isBusy) return false;
    const isDecisive = this.isDecisive(next.cause);
    const spent = this.sumOf('took');
    if (!isFinal) return spent <= (isDecisive ? DECISIVE_SHARE : SHARE) * (this.budget.runTime() + spent);
    const isTraced = next.whole === undefined ? next.test.spec.world === 'virtual' : isSlow(next.whole);
    const earned = runs * (isDecisive ? 1 : FINAL_TRIALS.perRun);
    return this.sumOf('trials') <= earned + FINAL_TRIALS[isTraced ? 'traced' : 'simulated'];
  }

  /**
   * Reduces the next run, one trial at a time, until that is done or has used up the share of the whole campaign. A new finding is then
   * shrunk with what is left of the share so far. Resolves to its cause's ID and the result, or to undefined if the campaign has stopped.
   */
  async perform(
    executor: Executor,
    { isFinal, isStopped, onOtherFailure }: ReductionOptions,
  ): Promise<[string, Reduction] | undefined> {
    const { test, cause, line, whole: inMemory } = this.next()!;
    this.waiting.delete(cause.id);
    this.current = cause;
    const { limit, elapsed, runTime } = this.budget;
    const before = this.sumOf('took');
    let took = 0;
    /** Whether reductions have used their share of this multiple of the time so far. */
    const exceeds = (multiple: number) =>
      !isFinal && before + took > Math.max(MIN_TIME, SHARE * (runTime() + before + took) * multiple);
    let isUnfinished = false;
    let latest: RunReport | undefined;
    const perform = async (spec: TestSpec | undefined) => {
      if (spec === undefined || isStopped()) return undefined;
      const chunk = { cell: line.cell, spec, seeds: [spec.seed], untilInvalid: false, skipsSnapshots: true };
      [latest] = await executor.perform(chunk);
      took += Math.round(latest?.took ?? 0);
      return latest?.line.valid === false ? latest.whole : undefined;
    };
    let trials = 0;
    const trial = async (spec: TestSpec) => {
      isUnfinished ||= !this.isDecisive(cause) && exceeds(limit / elapsed());
      if (isUnfinished) return undefined;
      trials++;
      return perform(spec);
    };
    const onOtherCauses = (causes: readonly Cause[]) => {
      if (causes.every((other) => this.findings.has(other, test.spec))) return;
      const whole = latest!.whole!;
      const run = this.store.keep(whole.outcome, whole.history, {
        logs: whole.logs,
        suffix: 'while-reducing',
      });
      keepRecipe(this.store, line.run!, run);
      onOtherFailure({ ...latest!.line, causes, run, isTrial: true }, whole);
    };
    try {
      const whole = inMemory ?? (await perform(await this.storedSpec(line.run!)));
      const isSame = whole !== undefined && whole.outcome.fingerprint === line.fingerprint;
      const reduced = isSame
        ? await reduce({ test, cause, whole }, { perform: trial, onOtherCauses })
        : undefined;
      // Discard an interrupted reduction, because its skipped trials look like passes.
      if (isStopped()) return undefined;
      if (reduced === undefined) return [cause.id, { trials, took }];
      const isOver = () => isStopped() || exceeds(1) || elapsed() >= limit;
      const small =
        this.findings.isNew(reduced.cause) && !isUnfinished
          ? await shrinkFinding({ test, cause, whole: whole! }, reduced, perform, isOver)
          : reduced;
      const { outcome, history, logs } = small.whole;
      const run = this.store.keep(outcome, history, { logs, suffix: 'reduced' });
      keepRecipe(this.store, line.run!, run);
      keepSymptom(this.store, run, small.cause.symptom);
      const { system } = test.spec;
      const events = outcome.counts.events ?? 0;
      const { whole: _, ...result } = small;
      const reduction = { trials, took, system, ...result, run, events };
      if (isUnfinished) return [cause.id, { ...reduction, isUnfinished: true }];
      return [cause.id, small === reduced ? reduction : { ...reduction, isShrunk: true }];
    } finally {
      this.current = undefined;
    }
  }

  private isDecisive(cause: Cause): boolean {
    return !cause.documented && this.findings.mayBeKnown(cause);
  }

  private sumOf(field: 'trials' | 'took'): number {
    return [...this.findings.reductions.values()].reduce(
      (sum, reduction) => sum + (reduction[field] ?? 0),
      0,
    );
  }

  /** The spec of a stored run; undefined if the user has deleted it. */
  private async storedSpec(run: string): Promise<TestSpec | undefined> {
    const file = join(this.store.folderOf(run), SPEC_FILE);
    return isFile(file) ? (await resolveStoredSpec(file)).spec : undefined;
  }

  /** Causes without a likely explanation come first, among those wrong data, and then cheap runs. Documented weaknesses come last. */
  private next(): Waiting | undefined {
    const rank = ({ cause }: Waiting) =>
      (cause.documented ? 4 : 0) +
      (this.findings.hasExplanation(cause) ? 2 : 0) +
      (isWrongData(cause) ? 0 : 1);
    return [...this.waiting.values()].sort(
      (a, b) => rank(a) - rank(b) || a.line.events - b.line.events || (a.cause.id < b.cause.id ? -1 : 1),
    )[0];
  }
}
