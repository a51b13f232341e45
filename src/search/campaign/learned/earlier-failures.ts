import type { FailureRate } from '../../../core/spec/past-failure.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import { isCovered } from '../../../findings/compare.ts';
import { findingId } from '../../../findings/finding-id.ts';
import type { RunSummary } from '../../../findings/run-summary.ts';
import { systemOf } from '../../../findings/subject.ts';
import type { Chunk, Executor, RunReport } from '../../executor/chunk.ts';
import { crashLine } from '../../executor/run-report.ts';
import { confidenceAfter } from '../../regress/confidence.ts';
import { isVacuous } from '../../regress/same-bug.ts';
import { searchFor } from '../../regress/search-plan.ts';
import { drawsOf, recipeTestOf } from '../../regress/variants.ts';
import type { CampaignResults } from '../campaign-results.ts';
import type { SearchProgress } from '../campaign-state.ts';
import { threadsOf } from '../plan.ts';
import {
  type EarlierFailure,
  earlierFailureOf,
  type Regression,
  reductionFor,
  regressionOf,
} from './earlier-failure.ts';

/** The share of the time limit for searches. Once a campaign has a new violation, replays too begin only within it. */
const SEARCH_SHARE = 0.25;

/** The rate of a violation is measured in this share of the runs' time, until it has this many failures or runs. */
const MEASURE = { share: 0.05, failed: 4, runs: 20 };

/**
 * The violations of a series. A campaign has new seeds, so it could miss a rare bug that nobody has fixed, and pass. It therefore replays
 * each violation first. If the replay passes, it searches for the bug as `momus regress` does, over as many campaigns as that takes.
 */
export class EarlierFailures {
  /** The IDs of the failures that are gone. */
  readonly gone: string[] = [];
  readonly searches: Record<string, SearchProgress> = {};
  /** The number of active replays. */
  replaying = 0;
  private readonly results: CampaignResults;
  /** With their latest rates and searches, by ID. */
  private readonly failures: Map<string, EarlierFailure>;
  private readonly waiting: EarlierFailure[];
  /** The IDs of the failures that are gone or accepted, or that a finding has replaced. */
  private readonly settled = new Set<string>();
  private readonly measuring = { isActive: false, took: 0, done: new Set<string>() };

  constructor(results: CampaignResults, failures: readonly EarlierFailure[]) {
    this.results = results;
    this.failures = new Map(failures.map((failure) => [failure.id, failure]));
    this.waiting = [...failures];
  }

  /** Starts the next replay or measurement, if one is due. */
  start(executor: Executor): Promise<void> | undefined {
    const { waiting, measuring, results } = this;
    const { findings } = results.tally;
    // A failure that has already shown again needs no replay.
    while (waiting[0] && findings.of(waiting[0].id)) waiting.shift();
    const violations = findings.all.filter(({ valid, status }) => valid === false && status === 'new');
    const isLate = this.isLate && violations.length > 0;
    if (waiting.length > 0 && !isLate)
      return this.replaying < threadsOf(executor) ? this.replay(waiting.shift()!, executor) : undefined;
    if (
      measuring.isActive ||
      !results.isRunning ||
      measuring.took >= MEASURE.share * results.scheduler.runTime
    )
      return undefined;
    const finding = violations.find(({ id, isReduced }) => isReduced && !measuring.done.has(id));
    if (finding === undefined) return undefined;
    measuring.isActive = true;
    const failure = this.failures.get(finding.id) ?? earlierFailureOf(finding, results);
    return this.measure(failure, executor).then((needsMore) => {
      measuring.isActive = false;
      if (!needsMore) measuring.done.add(finding.id);
    });
  }

  /** The failures to pass on: those of this campaign, and those among `stored` that it has not settled. */
  learned(stored: readonly EarlierFailure[]): EarlierFailure[] {
    const { failures, results, settled } = this;
    const { findings } = results.tally;
    const own = findings.all
      .filter(({ valid, status }) => valid === false && status === 'new')
      .flatMap((finding) => earlierFailureOf(finding, results) ?? [])
      .map((failure) => {
        // A rate belongs to its recipe.
        const { recipe = failure.recipe, rate } = failures.get(failure.id) ?? {};
        return { ...failure, recipe, rate };
      });
    const open = stored.filter(
      ({ id }) => !settled.has(id) && !findings.of(id) && !findings.known.entry(undecidedId(id)),
    );
    return [...own, ...open.map((failure) => failures.get(failure.id) ?? failure)];
  }

  private get isLate(): boolean {
    return this.results.elapsed > SEARCH_SHARE * this.results.limit;
  }

  private async replay(failure: EarlierFailure, executor: Executor): Promise<void> {
    this.replaying++;
    const regression = await regressionOf(failure, this.results);
    const chunk = chunkOf(regression.testId, regression.spec);
    const [report] = 'rejection' in regression ? [] : await executor.perform(chunk);
    this.replaying--;
    if ('rejection' in regression)
      return this.storeUndecided(failure, chunk, `the module rejects that run: ${regression.rejection}`);
    if (report === undefined) return;
    const { valid, kinds, lacksFinalReads } = report.line;
    if (valid === 'unknown') return this.storeUndecided(failure, chunk, `its replay is ${kinds?.[0]}`);
    const line = valid === true ? undefined : this.storeReplay(failure, report, chunk);
    if (valid === 'crashed') return;
    const { findings } = this.results.tally;
    // A finding that was not reduced may return under another ID.
    if (findings.of(failure.id) || findings.known.entry(failure.id) || (line && shows(line, failure)))
      return void this.settled.add(failure.id);
    if (lacksFinalReads)
      return this.storeUndecided(failure, chunk, `another failure ends its replay early: ${kinds?.[0]}`);
    await this.search(failure, regression, report.line, executor);
  }

  /** Continues the search for a failure whose replay has passed. Each campaign makes at least one step. */
  private async search(
    failure: EarlierFailure,
    { testId, resolved, past }: Extract<Regression, { past: unknown }>,
    { events, struck }: RunSummary,
    executor: Executor,
  ): Promise<void> {
    const { results } = this;
    const { id } = failure;
    const { steps, variants, rate, needed } = searchFor(resolved, past, {
      events,
      leaderChanges: struck?.leaderChanges,
    });
    const done = { steps: 0, runs: 0, counted: 0, ...failure.search };
    const stepsLeft = () =>
      steps.slice(done.steps).filter(([source]) => source === 'script' || done.counted < needed);
    for (
      let step = stepsLeft()[0];
      step && !results.isStopped;
      step = this.isLate ? undefined : stepsLeft()[0]
    ) {
      const chunk = chunkOf(testId, variants[step[0]]!(step[1]));
      const [report] = await executor.perform(chunk);
      if (report === undefined) break;
      if (report.line.valid === false) results.storeExtraFailure(report, chunk, 'series');
      if (results.tally.findings.of(id)) return;
      done.steps = steps.indexOf(step) + 1;
      done.runs++;
      if (step[0] === 'recipe' && isConclusive(report.line)) done.counted++;
    }
    const left = stepsLeft().length;
    const confidence = rate?.failed ? confidenceAfter(done.counted, rate) : undefined;
    this.searches[id] = { runs: done.runs, planned: done.runs + left, confidence };
    // A search without a conclusive run shows nothing, so the next campaign begins it again.
    this.failures.set(id, { ...failure, search: left > 0 ? done : undefined });
    if (left > 0 || done.counted === 0) return;
    this.settled.add(id);
    this.gone.push(id);
  }

  /** Makes one run of a violation's recipe, while its bug is there. Resolves to whether the rate needs more runs. */
  private async measure(failure: EarlierFailure | undefined, executor: Executor): Promise<boolean> {
    const { failed, runs } = failure?.rate ?? { failed: 0, runs: 0 };
    if (failure === undefined || failed >= MEASURE.failed || runs >= MEASURE.runs) return false;
    const regression = await regressionOf(failure, this.results);
    if ('rejection' in regression || regression.past.recipe === undefined) return false;
    const chunk = chunkOf(
      regression.testId,
      drawsOf(recipeTestOf(regression.resolved, regression.past), 'measure')(runs),
    );
    const [report] = await executor.perform({ ...chunk, skipsSnapshots: false });
    if (report === undefined) return false;
    this.measuring.took += report.took;
    const line = this.results.withCauses(report);
    const { findings } = this.results.tally;
    if (line.causes && !findings.haveOldSymptoms(line.causes))
      this.results.storeExtraFailure(report, chunk, 'extra');
    const rate: FailureRate = { failed: failed + Number(shows(line, failure)), runs: runs + 1 };
    this.failures.set(failure.id, { ...failure, rate });
    return true;
  }

  /** If the replay was the same run as before, its reduction still holds. */
  private storeReplay(failure: EarlierFailure, report: RunReport, chunk: Chunk): RunSummary {
    const { results } = this;
    const { findings } = results.tally;
    return results.storeExtraFailure(report, chunk, 'series', (original) => {
      const reduction = reductionFor(failure, original);
      const cause = original.causes?.find(({ symptom }) => symptom === reduction?.cause?.symptom);
      if (cause !== undefined && original.run !== undefined)
        findings.record({ ...reduction, of: findings.caseOf(cause), original, run: original.run });
      // The time is better spent on new bugs.
      if (findings.of(failure.id)) results.reductions.withdraw(original);
    });
  }

  /** Reports a replay that has shown neither the failure nor its absence. Its finding has an ID of its own, so that no other entry hides it. */
  private storeUndecided({ id, summary }: EarlierFailure, chunk: Chunk, reason: string): void {
    if (this.results.tally.findings.known.entry(id)) return void this.settled.add(id);
    const kind = `unknown: ${id} may not be fixed`;
    const cause = {
      id: undecidedId(id),
      subject: systemOf(chunk.spec),
      symptom: `unknown replay of ${id}`,
      kind,
      summary: `an earlier campaign found ${summary}, and now ${reason}`,
      faults: [],
    };
    const line = { ...crashLine(chunk, chunk.spec.seed, kind), valid: 'unknown', causes: [cause] } as const;
    this.results.storeExtraFailure({ line, took: 0 }, chunk, 'series');
  }
}

function chunkOf(testId: string, spec: TestSpec): Chunk {
  return { testId, spec, seeds: [spec.seed], untilInvalid: false, skipsSnapshots: true };
}

function shows({ causes = [] }: RunSummary, { symptom }: EarlierFailure): boolean {
  return causes.some((cause) => isCovered({ symptom }, { symptom: cause.symptom }));
}

function isConclusive({ valid, names = {} }: RunSummary): boolean {
  return valid === true && !Object.values(names).some((name) => isVacuous(name, []));
}

function undecidedId(id: string): string {
  return findingId('unknown replay', id);
}
