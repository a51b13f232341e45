import { UsageError } from '../../core/errors/usage-error.ts';
import type { DrawnTest, Guidance, RunParts } from '../../core/spec/campaign/campaign.ts';
import { LONG_STALL } from '../../core/watchdog/hang.ts';
import type { Finding } from '../../findings/finding.ts';
import type { RunSummary } from '../../findings/run-summary.ts';
import { nodesToUpgrade } from '../../run/judging/versions.ts';
import { isPast, type StoppedRun } from '../../run/pool/run-task.ts';
import { StoreError } from '../../store/store-error.ts';
import { performReduction } from '../reduce/perform-reduction.ts';
import type { Waiting } from '../reduce/reduction-queue.ts';
import { Announcer } from './announcer.ts';
import { CampaignResults } from './campaign-results.ts';
import type { Ending } from './campaign-state.ts';
import type { Chunk, Executor } from './chunk.ts';
import { guidanceFrom } from './guidance.ts';
import type { EarlierFailure } from './learned/earlier-failures.ts';
import { FailoverCache } from './learned/failover-cache.ts';
import { costlyLine } from './run-report.ts';
import { FIRST_RUN_STALL } from './stopped-runs.ts';

/** How often the time limit is checked between run completions, in ms. */
const TIME_CHECK_INTERVAL = 200;

/** A campaign with a known-findings file may exceed its time limit by this share, or by this many ms, to judge its failures. */
const GRACE = { share: 0.1, least: 30_000 };

/** The real time for one run of a general campaign: a share of the campaign's time limit, within a range of ms. */
const RUN_TIME = { share: 0.1, least: 10_000, most: 60_000 };

/** The share of the time limit within which a survey should give every test a run. */
const TESTS_SHARE = 0.4;

/** Reductions wait for the end of the survey, but not for longer than this share of the time limit. */
const SURVEY_SHARE = 0.75;

/** Once a campaign has a new violation, earlier failures are replayed only within this share of the time limit. */
const REPLAY_SHARE = 0.25;

/** The real time for a run that upgrades all nodes, until one such upgrade is complete. */
const UPGRADE_TIME = { share: 0.5, most: 300_000 };

/** A reduction runs one trial at a time for each 8 threads, and at most 4. */
const TRIALS_AT_ONCE = { threads: 8, most: 4 };

/** A general campaign gives up if its servers have started in none of this many runs. */
const MAX_FAILED_STARTS = 6;

/** The phases in which the time limit has passed say why the campaign continues. */
export type Phase =
  | 'replaying'
  | 'measuring'
  | 'survey'
  | 'searching'
  | 'reducing'
  | 'first run overdue'
  | 'reducing overdue'
  | 'finishing';

export interface CampaignListener {
  /** Called once for each finding that is not known. */
  onFinding?(finding: Finding): void;
}

/** A running campaign. It dispatches runs and reductions to an executor until a stop rule ends it. */
export class CampaignRun extends CampaignResults {
  private readonly announcer = new Announcer(this.tally.findings.known);
  /** Each with its choices, once they are drawn. */
  private readonly activeChunks = new Map<Chunk, RunParts | undefined>();
  /** Whether the time limit applies although no run has finished: a run hangs, or a search has made a trial. */
  private mayStopFirstRun = false;
  private isStopped = false;
  /** Whether the latest run was drawn for the survey. */
  private isSurveying = true;
  /** The number of active replays of earlier failures. */
  private replaying = 0;
  /** The number of runs that wait for a failover probe. */
  private measuring = 0;
  private ending: Ending | undefined;
  /** The error that ended the campaign early. Later results are dropped, since they may be wrong for the same reason. */
  private failure: { readonly error: unknown } | undefined;

  /**
   * Performs the remaining runs, and returns why the campaign ended. After an error, it waits for the active work
   * to end. It then rejects, unless that was a `storeError`. The campaign can be resumed afterwards.
   */
  async perform(executor: Executor, listener: CampaignListener = {}): Promise<Ending> {
    let timer: NodeJS.Timeout | undefined;
    if (executor.driver) executor.driver.deadline = performance.now() + this.limit - this.elapsed;
    try {
      await new Promise<void>((resolve, reject) => {
        let active = 0;
        const dispatch = () => {
          for (
            let work = this.nextWork(executor, listener);
            work !== undefined;
            work = this.nextWork(executor, listener)
          ) {
            active++;
            work
              .catch((error) => this.fail(error, executor))
              .then(() => {
                active--;
                dispatch();
              })
              .catch(reject);
          }
          if (active === 0) resolve();
        };
        if (this.campaign.stop.time !== undefined)
          timer = setInterval(() => {
            this.mayStopFirstRun ||=
              (executor.driver?.trials.done ?? 0) > 0 || (executor.longestStall?.() ?? 0) >= FIRST_RUN_STALL;
            if (this.tally.total.runs === 0 && this.elapsed >= this.limit && executor.lacksWorkers?.())
              void this.fail(
                new UsageError(`--queue: no worker joined within the budget (${executor.where})`),
                executor,
              );
            if (this.isOverdue) dispatch();
          }, TIME_CHECK_INTERVAL);
        dispatch();
      });
      if (this.failure?.error instanceof StoreError) this.storeError ??= this.failure.error;
      else if (this.failure !== undefined) throw this.failure.error;
      const ending = this.ending ?? 'seeds';
      this.persist(() => this.sites.save());
      return this.end(ending);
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

  /** Stops dispatching runs, and stops the active runs. */
  private async fail(error: unknown, executor: Executor): Promise<void> {
    if (this.failure !== undefined) return;
    this.failure = { error };
    this.interrupt();
    await executor.stop();
  }

  get phase(): Phase {
    if (this.elapsed >= this.limit && !this.isOverdue) return 'first run overdue';
    if (this.reductions.activeCount > 0)
      return this.isOverdue && this.isInGracePeriod ? 'reducing overdue' : 'reducing';
    if (this.isOverdue) return 'finishing';
    if (this.replaying > 0) return 'replaying';
    if (this.measuring > 0) return 'measuring';
    return this.isGeneral && this.isOpenEnded && this.isSurveying ? 'survey' : 'searching';
  }

  /** Whether the time limit has passed. The first run may exceed it unless it hangs, since a campaign without a run would pass. */
  private get isOverdue(): boolean {
    return this.elapsed >= this.limit && (this.tally.total.runs > 0 || this.mayStopFirstRun);
  }

  /** Whether the campaign may go on after its time limit, because only replays can decide whether a failure is known. */
  private get isInGracePeriod(): boolean {
    const end = this.limit + Math.max(GRACE.share * this.limit, GRACE.least);
    return this.known !== undefined && this.reductions.isUndecided && this.elapsed < end;
  }

  /** Whether active runs may still make their final reads after the time limit. They have ended their workloads by then. */
  private hasRunsToFinish(executor: Executor): boolean {
    if (this.activeChunks.size === 0) return false;
    // Such a run would finish anyway, but then no replay could decide whether its failure is known.
    if (this.known && executor.activeRuns?.().some(({ phase }) => phase === 'repeating')) return true;
    const { maxTime } = this.timeLimits(false);
    const overtime = this.elapsed - this.limit;
    return maxTime !== undefined && overtime < maxTime / 2;
  }

  /** Starts the next piece of work, if there is any for now. */
  private nextWork(executor: Executor, listener: CampaignListener): Promise<void> | undefined {
    this.ending ??= this.reachedStopRule();
    if (this.isStopped) return undefined;
    if (this.storeError !== undefined) return this.fail(this.storeError, executor);
    if (this.isOverdue && !this.isInGracePeriod) {
      if (this.hasRunsToFinish(executor)) return undefined;
      // Wait until a run that makes no progress either resumes or turns out to hang.
      const stall = executor.longestStall?.() ?? 0;
      if (stall > 0 && stall < LONG_STALL) return undefined;
      this.isStopped = true;
      return executor.finish();
    }
    const earlier = this.nextEarlierFailure(executor);
    if (earlier !== undefined) return this.replay(earlier, executor, listener);
    if (this.replaying > 0) return undefined;
    const guidance = this.guidance(executor);
    const isSurveying = guidance !== undefined && this.scheduler.isSurveying(guidance.pendingFaults);
    const waitsForSurvey = isSurveying && this.elapsed < SURVEY_SHARE * this.limit;
    // With a fixed set of runs, reductions wait until the end, so that they do not depend on the order in which runs finish.
    const early = this.isOpenEnded && !waitsForSurvey && this.nextReduction(executor, this.isOverdue);
    if (early) return this.reduce(early, executor, listener, this.isOverdue);
    const chunk = this.nextChunk(executor, guidance, isSurveying);
    if (chunk !== undefined) return this.performChunk(chunk, guidance?.avoided, executor, listener);
    const isLast = this.activeChunks.size === 0 && (this.isOverdue || this.maxChunksFor(executor) > 0);
    const late = isLast ? this.nextReduction(executor, true) : undefined;
    return late && this.reduce(late, executor, listener, true);
  }

  private nextEarlierFailure(executor: Executor): EarlierFailure | undefined {
    const fails = () =>
      this.tally.findings.all.some(({ valid, status }) => valid === false && status === 'new');
    const isLate = this.elapsed > REPLAY_SHARE * this.limit && fails();
    return isLate || this.replaying >= Math.max(1, threadsOf(executor))
      ? undefined
      : this.earlierFailures.take();
  }

  private async replay(
    failure: EarlierFailure,
    executor: Executor,
    listener: CampaignListener,
  ): Promise<void> {
    this.replaying++;
    try {
      const replay = await this.earlierFailures.replayOf(failure);
      const [report] = replay.rejection === undefined ? await executor.perform(replay.chunk) : [];
      if (this.failure === undefined) this.announce(this.storeReplay(failure, replay, report), listener);
    } finally {
      this.replaying--;
    }
  }

  /** Between the runs, reductions may take half of the threads. With a fixed set of runs, each depends on the results of the earlier ones. */
  private nextReduction(executor: Executor, isFinal: boolean): Waiting | undefined {
    const most = this.isOpenEnded ? threadsOf(executor) / widthOf(executor) / (isFinal ? 1 : 2) : 1;
    if (this.reductions.activeCount >= Math.max(1, Math.floor(most))) return undefined;
    const phase = this.isOverdue ? 'overdue' : isFinal ? 'after the runs' : 'between runs';
    return this.reductions.take(phase, this.tally.total.runs);
  }

  /** How many chunks of ordinary runs may be active. None waits for a thread during a reduction, because trials would wait behind it. */
  private maxChunksFor(executor: Executor): number {
    const reserved = this.reductions.activeCount * widthOf(executor);
    // A run that waited for a local thread would be drawn without the latest results.
    const isTight = reserved > 0 || (this.isGeneral && executor.driver !== undefined);
    return isTight ? threadsOf(executor) - reserved : executor.capacity();
  }

  /** With a fixed set of runs, each run must depend on its seed alone. */
  private guidance(executor: Executor, avoided?: Guidance['avoided']): Guidance | undefined {
    if (!this.isGeneral || !this.isOpenEnded) return undefined;
    return guidanceFrom(this.tally, {
      tests: this.campaign.tests,
      active: [...this.activeChunks.values()].filter((parts) => parts !== undefined),
      threads: threadsOf(executor),
      isSurveying: this.isSurveying,
      avoided,
    });
  }

  private async reduce(waiting: Waiting, executor: Executor, listener: CampaignListener, isFinal: boolean) {
    const { findings } = this.tally;
    const reduction = await performReduction(waiting, {
      findings,
      queue: this.reductions,
      store: this.store,
      executor,
      width: widthOf(executor),
      isFinal,
      isStopped: () => this.isStopped,
      isOverdue: () => this.elapsed >= this.limit,
      onOtherFailure: (line, whole) => this.announce(this.storeFailedTrial(line, whole), listener),
    }).finally(() => this.reductions.finish(waiting));
    if (reduction === undefined) return;
    this.storeReduction(reduction);
    const finding = reduction.cause && findings.of(findings.known.findingOf(reduction));
    if (finding !== undefined && this.announcer.onReduced(waiting.cause, finding))
      listener.onFinding?.(finding);
  }

  private announce(findings: readonly Finding[], { onFinding }: CampaignListener): void {
    for (const finding of findings) {
      const pending = finding.fastest.causes?.find(
        (cause) => cause.id === finding.id && this.reductions.isPending(cause),
      );
      if (this.announcer.onSeen(finding, pending)) onFinding?.(finding);
    }
  }

  private nextChunk(
    executor: Executor,
    guidance: Guidance | undefined,
    isSurveying: boolean,
  ): Chunk | undefined {
    const capacity = executor.capacity();
    if (this.ending !== undefined || this.activeChunks.size >= this.maxChunksFor(executor)) return undefined;
    let maxRuns = this.campaign.stop.runs ?? Number.POSITIVE_INFINITY;
    maxRuns -= this.tally.total.runs;
    for (const { seeds } of this.activeChunks.keys()) maxRuns -= seeds.length;
    const next = maxRuns > 0 ? this.scheduler.next(maxRuns, capacity, guidance) : undefined;
    if (next === undefined) return undefined;
    const chunk = {
      ...next,
      ...this.timeLimits(isSurveying),
      ...(next.native && { native: { ...next.native, seen: this.tally.native.seen } }),
    };
    this.activeChunks.set(chunk, undefined);
    this.isSurveying = isSurveying;
    return chunk;
  }

  /** Limits the runs of a general campaign with a time limit. Without that limit, each run must depend on its seed alone. */
  private timeLimits(isSurveying: boolean): Pick<Chunk, 'maxTime' | 'deadline'> {
    if (!this.isGeneral || this.campaign.stop.time === undefined) return {};
    const { limit } = this;
    const share = Math.min(RUN_TIME.share, isSurveying ? TESTS_SHARE / this.tests.size : 1);
    const maxTime = Math.min(RUN_TIME.most, Math.max(RUN_TIME.least, share * limit));
    // The first run may exceed the campaign's limit.
    return { maxTime, ...(this.tally.total.runs > 0 && { deadline: Date.now() + limit - this.elapsed }) };
  }

  /** Extends the time of an upgrade. A slow run uses up the share of its scenario, so a short campaign may get no second attempt. */
  private maxTimeFor(test: DrawnTest, { maxTime }: Chunk): number | undefined {
    if (maxTime === undefined || test.spec.upgradeFrom === undefined || this.tally.hasCompleteUpgrade)
      return maxTime;
    if (test.kind !== 'system' || nodesToUpgrade(test).length === 0) return maxTime;
    const { limit } = this;
    const extended = Math.min(UPGRADE_TIME.most, UPGRADE_TIME.share * limit, limit - this.elapsed);
    return Math.max(maxTime, extended);
  }

  /** If the user has accepted costly runs, they get no limit. A stopped run would then pass, although its end may show a violation. */
  private costLimitFor(chunk: Chunk, maxTime: number): Chunk['costLimit'] {
    const { tally } = this;
    const [cause] = tally.causesOf(costlyLine(chunk, chunk.seeds[0]!, 0));
    return chunk.native || tally.findings.entryOf(cause!) ? undefined : this.costs.limitFor(maxTime);
  }

  private async performChunk(
    planned: Chunk,
    avoided: Guidance['avoided'] | undefined,
    executor: Executor,
    listener: CampaignListener,
  ) {
    try {
      const draw = () =>
        this.tests.get(planned.testId)!.draw?.(planned.seeds[0]!, this.guidance(executor, avoided));
      const next = draw()?.spec;
      if (next?.failover !== undefined && planned.native === undefined) {
        this.measuring++;
        await this.measureFailover({ ...planned, spec: next }, executor, listener).finally(
          () => this.measuring--,
        );
      }
      if (this.isStopped) return;
      const drawn = draw();
      this.activeChunks.set(planned, drawn?.parts);
      const maxTime = drawn && this.maxTimeFor(drawn, planned);
      const chunk = drawn
        ? {
            ...planned,
            ...(maxTime && { maxTime, costLimit: this.costLimitFor(planned, maxTime) }),
            spec: this.isOpenEnded ? this.sites.inform(drawn.spec) : drawn.spec,
          }
        : planned;
      const stopped: StoppedRun[] = [];
      const finished = await executor.perform(chunk, (run) => stopped.push(run));
      for (const report of finished) this.stopped.noteFinished(report);
      const reports = [
        ...finished.filter(({ line }) => this.counts(line)),
        ...stopped.flatMap((run) => this.stopped.add(chunk, run, this.isOverdue)),
      ];
      if (this.failure !== undefined) return;
      this.announce(this.storeReports(reports, chunk, drawn?.parts), listener);
      if (reports.length === 0 && !this.isStopped && !isPast(chunk.deadline))
        throw new Error(`no results were returned for ${chunk.seeds.length} runs of ${chunk.spec.system}`);
    } finally {
      this.activeChunks.delete(planned);
      this.scheduler.release(planned);
    }
  }

  /** A stopped search counts if it has a finding, or is all that its test gets. After an interruption, a resumed campaign can finish it. */
  private counts({ testId, trials, valid, isUnconfirmed }: RunSummary): boolean {
    if (!this.isStopped || trials === undefined) return true;
    if (this.ending === 'interrupted') return valid === false && !isUnconfirmed;
    return valid === false || this.tally.tests.get(testId)!.runs === 0;
  }

  /** The runs of the measurement are checked too, but `unknown` is no finding: they have too few operations to decide every check. */
  private async measureFailover(
    { testId, maxTime, spec: next }: Chunk,
    executor: Executor,
    listener: CampaignListener,
  ) {
    const { failover, resolved } = this.tests.get(testId)!;
    await failover?.measure(async (spec) => {
      // With a fixed set of runs, the results must not depend on earlier campaigns.
      const file = this.isOpenEnded ? new FailoverCache(this.store.folder, resolved, spec) : undefined;
      const known = file?.read();
      if (known !== undefined) return known;
      const chunk = { testId, spec, seeds: [spec.seed], untilInvalid: false, maxTime };
      const [report] = this.isStopped ? [] : await executor.perform(chunk);
      if (report?.line.valid === false || report?.line.valid === 'crashed')
        this.announce(
          this.storeExtraFailures([{ ...report, line: { ...report.line, isProbe: true } }], chunk),
          listener,
        );
      // A probe that has failed runs again in the next campaign, and so does a probe that the time limit has shortened.
      else if (report && !report.line.isShortened) file?.write(report.line);
      return report?.line.valid === 'crashed' ? undefined : report?.line;
    }, next);
  }

  /** Whether the servers have failed to start in every run, under every workload and variant. */
  private get neverStarts(): boolean {
    const { total, tests } = this.tally;
    const hasTriedAll = total.runs >= MAX_FAILED_STARTS && [...tests.values()].every(({ runs }) => runs > 0);
    return hasTriedAll && total.operations + total.valid + total.unknown === 0;
  }

  /** Returns the stop condition that has been reached, if any. */
  private reachedStopRule(): Ending | undefined {
    const { failures, distinct, runs } = this.campaign.stop;
    if (failures !== undefined && this.tally.failed >= failures) return 'failures';
    const newFindings = () =>
      this.tally.findings.all.filter(({ valid, status }) => valid !== 'unknown' && status !== 'known');
    if (distinct !== undefined && newFindings().length >= distinct) return 'distinct';
    if (runs !== undefined && this.tally.total.runs >= runs) return 'runs';
    if (this.isGeneral && this.isOpenEnded && this.neverStarts) return 'no start';
    return this.isOverdue ? 'time' : undefined;
  }
}

function threadsOf(executor: Executor): number {
  return executor.threads?.() ?? Math.ceil(executor.capacity() / 2);
}

function widthOf(executor: Executor): number {
  return Math.max(1, Math.min(TRIALS_AT_ONCE.most, Math.floor(threadsOf(executor) / TRIALS_AT_ONCE.threads)));
}
