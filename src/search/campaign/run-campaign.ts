import { UsageError } from '../../core/errors/usage-error.ts';
import type { Campaign } from '../../core/spec/campaign/campaign.ts';
import { LONG_STALL } from '../../core/watchdog/hang.ts';
import type { Entry } from '../../findings/entry.ts';
import type { Finding } from '../../findings/finding.ts';
import type { RunSummary } from '../../findings/run-summary.ts';
import { isPast, type StoppedRun } from '../../run/pool/run-task.ts';
import type { Store } from '../../store/store.ts';
import { StoreError } from '../../store/store-error.ts';
import type { Chunk, Executor } from '../executor/chunk.ts';
import { performReduction } from '../reduce/perform-reduction.ts';
import { Announcer } from './announcer.ts';
import type { CampaignOptions } from './campaign-record.ts';
import { CampaignResults, isOpenEnded } from './campaign-results.ts';
import type { Ending } from './campaign-state.ts';
import { CampaignCoverage } from './coverage/campaign-coverage.ts';
import { GeneralPlan } from './general/general-plan.ts';
import { Series } from './learned/series.ts';
import { type CampaignPlan, matrixPlan, type Phase, type Turn, threadsOf } from './plan.ts';
import { FIRST_RUN_STALL } from './stopped-runs.ts';

/** How often the time limit is checked between run completions, in ms. */
const TIME_CHECK_INTERVAL = 200;

/** A campaign with a known-findings file may exceed its time limit by this share, or by this many ms, to judge its failures. */
const GRACE = { share: 0.1, least: 30_000 };

/** A reduction runs one trial at a time for each 8 threads, and at most 4. */
const TRIALS_AT_ONCE = { threads: 8, most: 4 };

export interface CampaignListener {
  /** Called once for each finding that is not known. */
  onFinding?(finding: Finding): void;
}

/** A running campaign. It gives the runs of its plan, and the reductions of their failures, to an executor until a stop rule ends it. */
export class CampaignRun extends CampaignResults {
  readonly series: Series | undefined;
  private readonly plan: CampaignPlan;
  private readonly coverage: CampaignCoverage | undefined;
  private readonly announcer = new Announcer(this.tally.findings.known);
  private readonly activeChunks = new Set<Chunk>();
  private listener: CampaignListener = {};
  /** Whether the time limit applies although no run has finished: a run hangs, or a search has made a trial. */
  private mayStopFirstRun = false;

  /** Opens the campaign in the store. Throws a `UsageError` when another process runs it. */
  constructor(
    campaign: Campaign,
    store: Store,
    fresh: boolean,
    known?: readonly Entry[],
    options: CampaignOptions = {},
  ) {
    const series = campaign.series && isOpenEnded(campaign) ? new Series(store.folder, campaign) : undefined;
    super(campaign, store, fresh, known, options, series?.earlier);
    this.series = series;
    this.plan = this.isGeneral ? new GeneralPlan(this, series) : matrixPlan(this);
    this.coverage = this.isGeneral ? new CampaignCoverage(this, series && campaign.series) : undefined;
    this.onFindings = (findings) => this.announce(findings);
  }

  /**
   * Performs the remaining runs, and returns why the campaign ended. After an error, it waits for the active work
   * to end. It then rejects, unless that was a `storeError`. The campaign can be resumed afterwards.
   */
  async perform(plain: Executor, listener: CampaignListener = {}): Promise<Ending> {
    const executor = this.coverage?.measuring(plain) ?? plain;
    this.listener = listener;
    if (executor.driver) executor.driver.deadline = performance.now() + this.limit - this.elapsed;
    let active = 0;
    let wake = () => {};
    const timer = setInterval(() => this.checkTime(executor) && wake(), TIME_CHECK_INTERVAL);
    try {
      for (;;) {
        const work = this.nextWorkOrFailure(executor);
        if (work === undefined) {
          if (active === 0) break;
          await new Promise<void>((resolve) => (wake = resolve));
          continue;
        }
        active++;
        void work
          .catch((error) => this.fail(error, executor))
          .finally(() => {
            active--;
            wake();
          });
      }
      if (this.failure?.error instanceof StoreError) this.storeError ??= this.failure.error;
      else if (this.failure !== undefined) throw this.failure.error;
      const ending = this.ending ?? 'seeds';
      this.persist(() => this.sites.save());
      return this.end({ ending, ...this.plan.end(ending) }, this.coverage?.end(ending === 'interrupted'));
    } finally {
      clearInterval(timer);
      this.ending ??= 'interrupted';
      this.folder.close();
    }
  }

  /** Stops dispatching runs. */
  interrupt(): void {
    this.ending = 'interrupted';
    this.isStopped = true;
  }

  get phase(): Phase {
    if (this.elapsed >= this.limit && !this.isOverdue) return 'first run overdue';
    if (this.reductions.activeCount > 0)
      return this.isOverdue && this.isInGracePeriod ? 'reducing overdue' : 'reducing';
    return this.isOverdue ? 'finishing' : this.plan.phase;
  }

  private nextWorkOrFailure(executor: Executor): Promise<void> | undefined {
    try {
      return this.nextWork(executor);
    } catch (error) {
      return this.fail(error, executor);
    }
  }

  /** Starts the next piece of work, if there is any for now. This is the campaign's whole policy. */
  private nextWork(executor: Executor): Promise<void> | undefined {
    if (this.isStopped) return undefined;
    this.ending ??= this.reachedStopRule();
    if (this.storeError !== undefined) throw this.storeError;
    if (this.isOverdue && !this.isInGracePeriod) return this.finishRuns(executor);
    const extra = this.plan.startExtra?.(executor);
    const turn = extra ? undefined : this.plan.turn(executor);
    if (turn === undefined) return extra;
    // With a fixed set of runs, reductions wait until the end, so that they do not depend on the order in which runs finish.
    const early =
      this.isOpenEnded && !turn.isUrgent ? this.startReduction(executor, this.isOverdue) : undefined;
    const work = early ?? this.startChunk(turn, executor);
    const isLast = this.activeChunks.size === 0 && (this.isOverdue || this.maxChunksFor(executor) > 0);
    return work ?? (isLast ? this.startReduction(executor, true) : undefined);
  }

  private reachedStopRule(): Ending | undefined {
    const { failures, distinct, runs } = this.campaign.stop;
    if (failures !== undefined && this.tally.failed >= failures) return 'failures';
    const newFindings = () =>
      this.tally.findings.all.filter(({ valid, status }) => valid !== 'unknown' && status !== 'known');
    if (distinct !== undefined && newFindings().length >= distinct) return 'distinct';
    if (runs !== undefined && this.tally.total.runs >= runs) return 'runs';
    return this.plan.ending ?? (this.isOverdue ? 'time' : undefined);
  }

  private startChunk(turn: Turn, executor: Executor): Promise<void> | undefined {
    if (!this.isRunning || this.activeChunks.size >= this.maxChunksFor(executor)) return undefined;
    let maxRuns = (this.campaign.stop.runs ?? Number.POSITIVE_INFINITY) - this.tally.total.runs;
    for (const { seeds } of this.activeChunks) maxRuns -= seeds.length;
    const taken = maxRuns > 0 ? turn.take(maxRuns) : undefined;
    if (taken === undefined) return undefined;
    this.activeChunks.add(taken);
    // A failure must stop the campaign before the chunk is released, or else it would be taken again.
    return this.performChunk(taken, executor)
      .catch((error) => this.fail(error, executor))
      .finally(() => {
        this.activeChunks.delete(taken);
        this.plan.release?.(taken);
        this.scheduler.release(taken);
      });
  }

  private async performChunk(taken: Chunk, executor: Executor): Promise<void> {
    const chunk = await this.plan.prepare(taken, executor);
    if (this.isStopped) return;
    const stopped: StoppedRun[] = [];
    const finished = await executor.perform(chunk, (run) => stopped.push(run));
    for (const report of finished) this.stopped.noteFinished(report);
    const reports = [
      ...finished.filter(({ line }) => this.counts(line)),
      ...stopped.flatMap((run) => this.stopped.add(chunk, run, this.isOverdue)),
    ];
    if (this.failure !== undefined) return;
    this.storeReports(
      reports,
      chunk,
      (report) => this.plan.lineOf(report, taken),
      (report) => this.plan.onCounted?.(report, chunk),
    );
    if (reports.length === 0 && !this.isStopped && !isPast(chunk.deadline))
      throw new Error(`no results were returned for ${chunk.seeds.length} runs of ${chunk.spec.system}`);
  }

  /** A stopped search counts if it has a finding, or is all that its test gets. After an interruption, a resumed campaign can finish it. */
  private counts({ testId, trials, valid, isUnconfirmed }: RunSummary): boolean {
    if (!this.isStopped || trials === undefined) return true;
    if (this.ending === 'interrupted') return valid === false && !isUnconfirmed;
    return valid === false || this.tally.tests.get(testId)!.runs === 0;
  }

  /** How many chunks of ordinary runs may be active. None waits for a thread during a reduction, because trials would wait behind it. */
  private maxChunksFor(executor: Executor): number {
    const reserved = this.reductions.activeCount * widthOf(executor);
    const isTight = reserved > 0 || (this.plan.isAdaptive && executor.driver !== undefined);
    return isTight ? threadsOf(executor) - reserved : executor.capacity();
  }

  /** Between the runs, reductions may take half of the threads. With a fixed set of runs, each depends on the results of the earlier ones. */
  private startReduction(executor: Executor, isFinal: boolean): Promise<void> | undefined {
    const { reductions: queue, store, tally } = this;
    const { findings } = tally;
    const most = this.isOpenEnded ? threadsOf(executor) / widthOf(executor) / (isFinal ? 1 : 2) : 1;
    if (queue.activeCount >= Math.max(1, Math.floor(most))) return undefined;
    const waiting = queue.take(
      this.isOverdue ? 'overdue' : isFinal ? 'after the runs' : 'between runs',
      tally.total.runs,
    );
    if (waiting === undefined) return undefined;
    const reduce = async () => {
      const reduction = await performReduction(waiting, {
        findings,
        queue,
        store,
        executor,
        width: widthOf(executor),
        isFinal,
        isStopped: () => this.isStopped,
        isOverdue: () => this.elapsed >= this.limit,
        onOtherFailure: (report, chunk) => this.storeExtraFailure(report, chunk, 'extra'),
      });
      if (reduction === undefined) return;
      this.storeReduction(reduction);
      const finding = reduction.cause && findings.of(findings.known.findingOf(reduction));
      if (finding && this.announcer.onReduced(waiting.cause, finding)) this.listener.onFinding?.(finding);
    };
    return reduce().finally(() => queue.finish(waiting));
  }

  private announce(findings: readonly Finding[]): void {
    for (const finding of findings) {
      const pending = finding.fastest.causes?.find(
        (cause) => cause.id === finding.id && this.reductions.isPending(cause),
      );
      if (this.announcer.onSeen(finding, pending)) this.listener.onFinding?.(finding);
    }
  }

  /** Whether the time limit has passed. The first run may exceed it unless it hangs, since a campaign without a run would pass. */
  private get isOverdue(): boolean {
    return this.elapsed >= this.limit && (this.tally.total.runs > 0 || this.mayStopFirstRun);
  }

  /** Whether the campaign may go on after its time limit, because only replays can decide whether a failure is known, or what its entry records. */
  private get isInGracePeriod(): boolean {
    const isInTime = this.elapsed < this.limit + Math.max(GRACE.share * this.limit, GRACE.least);
    return (
      this.known !== undefined && this.reductions.isUndecided && (isInTime || this.reductions.mustFinish)
    );
  }

  /** Returns whether the time limit has passed. */
  private checkTime(executor: Executor): boolean {
    this.mayStopFirstRun ||=
      (executor.driver?.trials.done ?? 0) > 0 || (executor.longestStall?.() ?? 0) >= FIRST_RUN_STALL;
    if (this.tally.total.runs === 0 && this.elapsed >= this.limit && executor.lacksWorkers?.())
      void this.fail(
        new UsageError(`--queue: no worker joined within the budget (${executor.where})`),
        executor,
      );
    return this.isOverdue;
  }

  /** Ends the active runs after the time limit, unless they deserve more time. */
  private finishRuns(executor: Executor): Promise<void> | undefined {
    // A repetition would finish anyway, but then no replay could decide whether its failure is known.
    const isRepeating = this.known && executor.activeRuns?.().some(({ phase }) => phase === 'repeating');
    if (this.activeChunks.size > 0 && (isRepeating || this.elapsed - this.limit < this.plan.overtime))
      return undefined;
    // Wait until a run that makes no progress either resumes or turns out to hang.
    const stall = executor.longestStall?.() ?? 0;
    if (stall > 0 && stall < LONG_STALL) return undefined;
    this.isStopped = true;
    return executor.finish();
  }

  /** Stops dispatching runs, and stops the active runs. */
  private async fail(error: unknown, executor: Executor): Promise<void> {
    if (this.failure !== undefined) return;
    this.failure = { error };
    this.interrupt();
    await executor.stop();
  }
}

function widthOf(executor: Executor): number {
  return Math.max(1, Math.min(TRIALS_AT_ONCE.most, Math.floor(threadsOf(executor) / TRIALS_AT_ONCE.threads)));
}
