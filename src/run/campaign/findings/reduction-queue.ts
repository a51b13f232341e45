import { join } from 'node:path';
import type { Cell } from '../../../core/spec/campaign/campaign.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import { isSimulated } from '../../../core/world/world.ts';
import { isFile } from '../../../store/plain-file.ts';
import { SPEC_FILE } from '../../../store/run-folder.ts';
import type { Store } from '../../../store/store.ts';
import { declaredCrashLimit } from '../../crash-points/search.ts';
import { resolveStoredSpec } from '../../stored-runs/resolve-stored-spec.ts';
import { type Executor, isSmaller, type RunReport, type RunSummary, type WholeRun } from '../chunk.ts';
import type { Cause } from './causes.ts';
import type { Findings, Reduction } from './findings.ts';
import { type Failing, isSlow, reduce } from './reduce.ts';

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

  constructor(findings: Findings, store: Store) {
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
    if (isFinal) return trials <= allowed + extra;
    return trials + (isTraced && !isDecisive ? TRACED_TRIALS : 0) <= allowed;
  }

  /**
   * Reduces the next run, one trial at a time. Resolves to its cause's ID and the result, or to undefined if `isStopped` ended it.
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
      const { outcome, history, logs } = reduced.whole;
      const run = this.store.keep(outcome, history, { logs, suffix: 'reduced' });
      const { system } = test.spec;
      const events = outcome.counts.events ?? 0;
      return [cause.id, { trials, system, cause: reduced.cause, settings: reduced.settings, run, events }];
    } finally {
      this.current = undefined;
    }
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
