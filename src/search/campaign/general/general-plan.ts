import { ONE_REPLICA } from '../../../../checkers/replicated/convergence.ts';
import type { DrawnTest, Guidance, RunParts } from '../../../core/spec/campaign/campaign.ts';
import type { RunSummary } from '../../../findings/run-summary.ts';
import { nodesToUpgrade } from '../../../run/judging/versions.ts';
import type { Chunk, Executor, RunReport } from '../../executor/chunk.ts';
import { costlyLine, withAllKinds } from '../../executor/run-report.ts';
import type { CampaignResults } from '../campaign-results.ts';
import type { CampaignFacts, Ending } from '../campaign-state.ts';
import { keepSpecOnly } from '../keep-run.ts';
import { EarlierFailures } from '../learned/earlier-failures.ts';
import { FailoverCache } from '../learned/failover-cache.ts';
import type { Series } from '../learned/series.ts';
import { type CampaignPlan, type Phase, type Turn, threadsOf } from '../plan.ts';
import { guidanceFrom } from './guidance.ts';
import { ingredient } from './ingredients.ts';
import { Leads } from './leads.ts';
import { withUpgradeAdvice } from './upgrade-advice.ts';

/** The real time for one run: a share of the campaign's time limit, within a range of ms. */
const RUN_TIME = { share: 0.1, least: 10_000, most: 60_000 };

/** The share of the time limit within which a survey should give every test a run. */
const TESTS_SHARE = 0.4;

/** Reductions wait for the end of the survey, but not for longer than this share of the time limit. */
const SURVEY_SHARE = 0.75;

/** The real time for a run that upgrades all nodes, until one such upgrade is complete. */
const UPGRADE_TIME = { share: 0.5, most: 300_000 };

/** The campaign gives up if its servers have started in none of this many runs. */
const MAX_FAILED_STARTS = 6;

/**
 * The plan of a server's general campaign: it replays earlier failures, surveys the faults, and then draws runs by their results so far.
 * With a fixed set of seeds and no time limit, each run depends on its seed alone.
 */
export class GeneralPlan implements CampaignPlan {
  readonly isAdaptive = true;
  private readonly results: CampaignResults;
  private readonly series: Series | undefined;
  private readonly earlierFailures: EarlierFailures;
  private readonly leads: Leads;
  /** For each active chunk, the ingredients that it avoids, and its choices once they are drawn. */
  private readonly draws = new Map<Chunk, { avoided: Guidance['avoided'] | undefined; parts?: RunParts }>();
  /** Whether the latest run was drawn for the survey. */
  private isSurveying = true;
  /** The number of runs that wait for a failover probe. */
  private measuring = 0;

  constructor(results: CampaignResults, series: Series | undefined) {
    this.results = results;
    this.series = series;
    this.earlierFailures = new EarlierFailures(results, series?.earlier?.failures ?? []);
    this.leads = new Leads(results.tally.novelty);
  }

  get phase(): Phase {
    if (this.earlierFailures.replaying > 0) return 'replaying';
    if (this.measuring > 0) return 'measuring';
    return this.results.isOpenEnded && this.isSurveying ? 'survey' : 'searching';
  }

  /** The servers may have failed to start in every run, under every workload and variant. */
  get ending(): Ending | undefined {
    const { total, tests } = this.results.tally;
    const hasTriedAll = total.runs >= MAX_FAILED_STARTS && tests.values().every(({ runs }) => runs > 0);
    const neverStarts = hasTriedAll && total.operations + total.valid + total.unknown === 0;
    return this.results.isOpenEnded && neverStarts ? 'no start' : undefined;
  }

  get overtime(): number {
    return (this.timeLimits(false).maxTime ?? 0) / 2;
  }

  startExtra(executor: Executor): Promise<void> | undefined {
    return this.series && this.earlierFailures.start(executor);
  }

  turn(executor: Executor): Turn | undefined {
    if (this.earlierFailures.replaying > 0) return undefined;
    const { scheduler, tally, elapsed, limit } = this.results;
    const guidance = this.guidance(executor);
    const isSurveying = guidance !== undefined && scheduler.isSurveying(guidance.pendingFaults);
    const take = (maxRuns: number) => {
      const next = scheduler.next(maxRuns, executor.capacity(), guidance);
      if (next === undefined) return undefined;
      const native = next.native && { native: { ...next.native, seen: tally.native.seen } };
      const chunk = { ...next, ...this.timeLimits(isSurveying), ...native };
      this.draws.set(chunk, { avoided: guidance?.avoided });
      this.isSurveying = isSurveying;
      return chunk;
    };
    return { isUrgent: isSurveying && elapsed < SURVEY_SHARE * limit, take };
  }

  async prepare(taken: Chunk, executor: Executor): Promise<Chunk> {
    const { tests, sites, isOpenEnded } = this.results;
    const choices = this.draws.get(taken)!;
    const draw = () =>
      tests.get(taken.testId)!.draw!(taken.seeds[0]!, this.guidance(executor, choices.avoided));
    const { spec } = draw();
    if (spec.failover !== undefined && taken.native === undefined) {
      this.measuring++;
      await this.measureFailover({ ...taken, spec }, executor).finally(() => this.measuring--);
    }
    const drawn = draw();
    choices.parts = drawn.parts;
    const maxTime = this.maxTimeFor(drawn, taken);
    return {
      ...taken,
      ...(maxTime && { maxTime, costLimit: this.costLimitFor(taken, maxTime) }),
      spec: isOpenEnded ? sites.inform(drawn.spec) : drawn.spec,
    };
  }

  lineOf(report: RunReport, taken: Chunk): RunSummary {
    const { tally } = this.results;
    const drawn = this.draws.get(taken)!.parts!;
    const own = withUpgradeAdvice(this.results.withCauses({ ...report, line: withAllKinds(report) }));
    // Single nodes test durability on purpose, and other runs compare replicas.
    const line = drawn.ingredients.includes(ingredient('option', 'nodes=1')) ? withoutReplicaDoubt(own) : own;
    const { cpuTime = 0, shrinkTime = 0 } = line.native?.counts ?? {};
    // A native batch draws its own faults, and may use several cores.
    const isNative = line.native !== undefined && line.native.unavailable === undefined;
    return {
      ...line,
      parts: isNative
        ? { ...drawn, faults: [], ingredients: [], avoided: undefined }
        : { ...drawn, ...(line.native && { group: 'other' }) },
      took: Math.round(Math.max(report.took, cpuTime + shrinkTime)),
      ...(!isNative && tally.novelty.newIn(report)),
      ...(tally.findings.haveOldSymptoms(tally.causesOf(line)) && { isRepeat: true }),
    };
  }

  onCounted(report: RunReport, { spec }: Chunk): void {
    this.leads.add(report, spec);
  }

  release(taken: Chunk): void {
    this.draws.delete(taken);
  }

  end(ending: Ending): CampaignFacts {
    const { results, series, earlierFailures } = this;
    const { tally, scheduler, store, campaign, startedAt } = results;
    const leads = results.persist(() =>
      this.leads.select((spec, reason) => keepSpecOnly(store, spec, reason, startedAt)),
    );
    if (ending !== 'interrupted' && tally.total.operations > 0)
      results.persist(() => series?.save(tally, scheduler.learned, earlierFailures));
    return {
      runsLeftInSurvey: scheduler.runsLeftInSurvey(tally.draws.pendingIn(campaign.tests)),
      ...(leads?.length && { leads }),
      series: series?.factsOf(tally, earlierFailures),
    };
  }

  private guidance(executor: Executor, avoided?: Guidance['avoided']): Guidance | undefined {
    const { tally, campaign, isOpenEnded } = this.results;
    if (!isOpenEnded) return undefined;
    const active = [...this.draws.values()].flatMap(({ parts }) => parts ?? []);
    return guidanceFrom(tally, { tests: campaign.tests, active, threads: threadsOf(executor), avoided });
  }

  private timeLimits(isSurveying: boolean): Pick<Chunk, 'maxTime' | 'deadline'> {
    const { limit, elapsed, tests, tally } = this.results;
    if (!Number.isFinite(limit)) return {};
    const share = Math.min(RUN_TIME.share, isSurveying ? TESTS_SHARE / tests.size : 1);
    const maxTime = Math.min(RUN_TIME.most, Math.max(RUN_TIME.least, share * limit));
    // The first run may exceed the campaign's limit.
    return { maxTime, ...(tally.total.runs > 0 && { deadline: Date.now() + limit - elapsed }) };
  }

  /** Extends the time of an upgrade. A slow run uses up the share of its scenario, so a short campaign may get no second attempt. */
  private maxTimeFor(test: DrawnTest, { maxTime }: Chunk): number | undefined {
    const { limit, elapsed, tally } = this.results;
    if (maxTime === undefined || test.spec.upgradeFrom === undefined || tally.hasCompleteUpgrade)
      return maxTime;
    if (test.kind !== 'system' || nodesToUpgrade(test).length === 0) return maxTime;
    return Math.max(maxTime, Math.min(UPGRADE_TIME.most, UPGRADE_TIME.share * limit, limit - elapsed));
  }

  /** If the user has accepted costly runs, they get no limit. A stopped run would then pass, although its end may show a violation. */
  private costLimitFor(chunk: Chunk, maxTime: number): Chunk['costLimit'] {
    const { tally } = this.results;
    const [cause] = tally.causesOf(costlyLine(chunk, chunk.seeds[0]!, 0));
    return chunk.native || tally.findings.entryOf(cause!) ? undefined : tally.costs.limitFor(maxTime);
  }

  /** The runs of the measurement are checked too, but `unknown` is no finding: they have too few operations to decide every check. */
  private async measureFailover({ testId, maxTime, spec: next }: Chunk, executor: Executor): Promise<void> {
    const { results } = this;
    const { failover, resolved } = results.tests.get(testId)!;
    await failover?.measure(async (spec) => {
      const file = results.isOpenEnded ? new FailoverCache(results.store.folder, resolved, spec) : undefined;
      const known = file?.read();
      if (known !== undefined) return known;
      const chunk = { testId, spec, seeds: [spec.seed], untilInvalid: false, maxTime };
      const [report] = results.isStopped ? [] : await executor.perform(chunk);
      if (report?.line.valid === false || report?.line.valid === 'crashed')
        results.storeExtraFailure(report, chunk, 'probe');
      // A probe that has failed runs again in the next campaign, and so does a probe that the time limit has shortened.
      else if (report && !report.line.isShortened) file?.write(report.line);
      return report?.line.valid === 'crashed' ? undefined : report?.line;
    }, next);
  }
}

function withoutReplicaDoubt(line: RunSummary): RunSummary {
  const { doubts = [], ...rest } = line;
  const others = doubts.filter((doubt) => doubt !== ONE_REPLICA);
  return others.length === doubts.length ? line : { ...rest, ...(others.length > 0 && { doubts: others }) };
}
