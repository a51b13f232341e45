import { join } from 'node:path';
import type { Cell } from '../../../core/spec/campaign/campaign.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import { isSimulated } from '../../../core/world/world.ts';
import { isFile } from '../../../store/plain-file.ts';
import { SPEC_FILE } from '../../../store/run-folder.ts';
import type { Store } from '../../../store/store.ts';
import { declaredCrashLimit } from '../../crash-points/search.ts';
import { keepRecipe, keepSymptom } from '../../stored-runs/recipe-spec.ts';
import { resolveStoredSpec } from '../../stored-runs/resolve-stored-spec.ts';
import { type Executor, isSmaller, type RunReport, type RunSummary, type WholeRun } from '../chunk.ts';
import type { Cause } from './causes.ts';
import type { Findings, Reduction } from './findings.ts';
import { type Failing, isSlow, type Reduced, reduce, type Trials } from './reduce.ts';
import { shrinkFinding } from './shrink-finding.ts';

/** A reduction may start only while the campaign has made this many runs per trial, so trials take about a quarter of the time. */
const RUNS_PER_TRIAL = 3;

/**
 * The ratio for a cause that may reduce to a known finding. Its reduction is more urgent, because the cause fails
 * the campaign until it does.
 */
const RUNS_PER_DECISIVE_TRIAL = 1;

/**
 * The usual number of trials in the reduction of a traced run. The campaign must have earned them beforehand, because they would
 * otherwise take the whole budget of a slow server.
 */
const TRACED_TRIALS = 8;

/** Further trials that a campaign without a time limit may make after its last run. */
const FINAL_TRIALS = { simulated: 400, traced: 30 };

/** In this last share of a time limit, a symptom without any reduced run no longer waits for its trials to be earned. */
const LATE_SHARE = 1 / 3;

/** The share of a time limit for shrinking. Each finding may use half of what is left of it. */
const SHRINK_SHARE = 1 / 3;

/** A campaign's time limit and its remaining time, in ms. Both are infinite without a limit. */
export interface TimeBudget {
  readonly total: number;
  left(): number;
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
  /** The real time spent on shrinking, in ms. */
  private shrinkTime = 0;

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
    const isTraced = next.whole === undefined ? next.test.spec.world === 'virtual' : isSlow(next.whole);
    const trials = [...this.findings.reductions.values()].reduce(
      (sum, reduction) => sum + (reduction.trials ?? 0),
      0,
    );
    const extra = isTraced ? FINAL_TRIALS.traced : FINAL_TRIALS.simulated;
    const isDecisive = !next.cause.documented && this.findings.mayBeKnown(next.cause);
    const allowed = runs / (isDecisive ? RUNS_PER_DECISIVE_TRIAL : RUNS_PER_TRIAL);
    const isLate = this.budget.left() < LATE_SHARE * this.budget.total;
    const isUrgent = isLate && !next.cause.documented && !this.findings.hasExplanation(next.cause);
    if (isFinal || isUrgent) return trials <= allowed + extra;
    return trials + (isTraced && !isDecisive ? TRACED_TRIALS : 0) <= allowed;
  }

  /**
   * Reduces the next run, one trial at a time, and shrinks it if it is a new finding. Resolves to its cause's ID and the result, or to
   * undefined if `isStopped` ended the reduction.
   * `onOtherFailure` receives each stored trial that has shown something which no run of the campaign has.
   */
  async perform(
    executor: Executor,
    isStopped: () => boolean,
    onOtherFailure: (line: RunSummary, whole: WholeRun) => void,
  ): Promise<[string, Reduction] | undefined> {
    const { test, cause, line, whole: inMemory } = this.next()!;
    this.waiting.delete(cause.id);
    this.current = cause;
    let latest: RunReport | undefined;
    const perform = async (spec: TestSpec | undefined) => {
      if (spec === undefined || isStopped()) return undefined;
      const chunk = { cell: line.cell, spec, seeds: [spec.seed], untilInvalid: false, skipsSnapshots: true };
      [latest] = await executor.perform(chunk);
      return latest?.line.valid === false ? latest.whole : undefined;
    };
    let trials = 0;
    const trial = (spec: TestSpec) => {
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
      if (reduced === undefined) return [cause.id, { trials }];
      const small = this.findings.isNew(reduced.cause)
        ? await this.shrink({ test, cause, whole: whole! }, reduced, perform, isStopped)
        : reduced;
      const { outcome, history, logs } = small.whole;
      const run = this.store.keep(outcome, history, { logs, suffix: 'reduced' });
      keepRecipe(this.store, line.run!, run);
      keepSymptom(this.store, run, small.cause.symptom);
      const { system } = test.spec;
      const events = outcome.counts.events ?? 0;
      const reduction = { trials, system, cause: small.cause, settings: small.settings, run, events };
      return [cause.id, small === reduced ? reduction : { ...reduction, isShrunk: true }];
    } finally {
      this.current = undefined;
    }
  }

  private async shrink(
    failing: Failing,
    reduced: Reduced,
    perform: Trials['perform'],
    isStopped: () => boolean,
  ): Promise<Reduced> {
    const began = performance.now();
    const time = Math.min(this.budget.left(), (SHRINK_SHARE * this.budget.total - this.shrinkTime) / 2);
    const isOver = () => isStopped() || performance.now() - began >= time;
    const small = await shrinkFinding(failing, reduced, perform, isOver);
    this.shrinkTime += performance.now() - began;
    return small;
  }

  /** The spec of a stored run; undefined if the user has deleted it. */
  private async storedSpec(run: string): Promise<TestSpec | undefined> {
    const file = join(this.store.folderOf(run), SPEC_FILE);
    return isFile(file) ? (await resolveStoredSpec(file)).spec : undefined;
  }

  /** Causes without a likely explanation come first, then cheap runs. Documented weaknesses come last. */
  private next(): Waiting | undefined {
    const rank = ({ cause }: Waiting) =>
      (cause.documented ? 2 : 0) + Number(this.findings.hasExplanation(cause));
    return [...this.waiting.values()].sort(
      (a, b) => rank(a) - rank(b) || a.line.events - b.line.events || (a.cause.id < b.cause.id ? -1 : 1),
    )[0];
  }
}
