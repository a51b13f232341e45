import { ONE_REPLICA } from '../../../checkers/replicated/convergence.ts';
import type { Campaign, CampaignTest, RunParts } from '../../core/spec/campaign/campaign.ts';
import { seedCount } from '../../core/spec/campaign/seed-plan.ts';
import { testIdOf } from '../../core/spec/campaign/test-id.ts';
import { supplySecrets } from '../../core/spec/secret-parameters.ts';
import { MILLISECOND } from '../../core/world/nanos.ts';
import { causesOf } from '../../findings/cause.ts';
import type { KnownFinding } from '../../findings/entry.ts';
import type { Finding, Reduction } from '../../findings/finding.ts';
import type { RunSummary } from '../../findings/run-summary.ts';
import { causesFromSummary } from '../../findings/summary-causes.ts';
import { CampaignFolder } from '../../store/campaign-folder.ts';
import type { Store } from '../../store/store.ts';
import { StoreError } from '../../store/store-error.ts';
import { type SiteCoverage, SiteTables } from '../explore/site-tables.ts';
import { ReductionQueue } from '../reduce/reduction-queue.ts';
import { historyOf } from '../shrink/trial-runs.ts';
import { buildIdWith } from './build.ts';
import { type CampaignOptions, stateOf } from './campaign-record.ts';
import { type CampaignState, type Ending, factsIn, type Lead } from './campaign-state.ts';
import type { Chunk, RunReport, WholeRun } from './chunk.ts';
import { planOf } from './general/gaps.ts';
import { Leads } from './general/leads.ts';
import { UPGRADES } from './general/scenarios.ts';
import { withUpgradeAdvice } from './general/upgrade-advice.ts';
import { keepLead, keepRun } from './keep-run.ts';
import {
  type EarlierFailure,
  EarlierFailures,
  type Replay,
  reductionFor,
} from './learned/earlier-failures.ts';
import { Series } from './learned/series.ts';
import { RunCosts } from './run-costs.ts';
import { withAllKinds } from './run-report.ts';
import { Scheduler } from './scheduler.ts';
import { StoppedRuns } from './stopped-runs.ts';
import { readResults, readRun, storedRun } from './stored-names.ts';
import { Tally } from './tally.ts';

/** A line of the campaign's index. `at` is when the run ended, in ms since the campaign began. */
type IndexLine = RunSummary & { readonly at: number };

/**
 * The results of a campaign so far, in memory and in the store. A run counts only once it is fully on disk, so however this process
 * ends, the next process can resume with the missing runs.
 */
export class CampaignResults {
  readonly campaign: Campaign;
  readonly tally: Tally;
  /** By test id. */
  readonly tests: ReadonlyMap<string, CampaignTest>;
  /** The number of runs taken over from an interrupted process. */
  readonly resumed: number;
  /** The build ID of the interrupted process, if it differs from this build. Its runs were then discarded. */
  readonly otherBuild: string | undefined;
  /** The entries of the known-findings file; undefined if there is none. */
  readonly known: readonly KnownFinding[] | undefined;
  readonly sites: SiteTables;
  readonly stopped = new StoppedRuns();
  readonly folder: CampaignFolder;
  /** The first error of the store, such as a full disk. Later results count only in memory, so a resumed campaign repeats them. */
  storeError: StoreError | undefined;
  /** The time limit in ms; infinite if there is none. */
  readonly limit: number;
  protected readonly scheduler: Scheduler;
  protected readonly reductions: ReductionQueue;
  protected readonly costs: RunCosts;
  protected readonly earlierFailures: EarlierFailures;
  /** Only an open-ended general campaign has one. With a fixed set of runs, each run must depend on its seed alone. */
  readonly series: Series | undefined;
  private readonly leads: Leads;
  private readonly failedTrials: RunSummary[] = [];
  private readonly build: string;
  private readonly options: CampaignOptions;
  private startedAt = new Date().toISOString();
  /** The state as of the campaign's end. */
  private finalState: CampaignState | undefined;
  protected readonly store: Store;
  private readonly began = performance.now();
  /** The real time that earlier processes spent on the resumed runs, in ms. */
  private earlierElapsed = 0;

  /** Opens the campaign in the store. Throws a `UsageError` when another process runs it. */
  constructor(
    campaign: Campaign,
    store: Store,
    fresh: boolean,
    known?: readonly KnownFinding[],
    options: CampaignOptions = {},
  ) {
    this.known = known;
    this.options = options;
    this.campaign = campaign;
    this.store = store;
    this.tests = new Map(campaign.tests.map((test) => [testIdOf(test), test]));
    this.series =
      campaign.series !== undefined && this.isOpenEnded ? new Series(store.folder, campaign) : undefined;
    const earlier = this.series?.earlier;
    this.tally = new Tally(
      new Map([...this.tests].map(([id, test]) => [id, test.resolved.spec])),
      this.isGeneral,
      known,
      this.isGeneral ? planOf(campaign) : undefined,
      earlier,
    );
    this.costs = new RunCosts(earlier?.runCosts);
    this.leads = new Leads(this.tally.novelty);
    this.earlierFailures = new EarlierFailures(store, this.tally, earlier?.failures ?? []);
    if (this.hasUpgrades) this.tally.expectUpgrades();
    this.limit = (campaign.stop.time ?? Number.POSITIVE_INFINITY) / MILLISECOND;
    this.reductions = new ReductionQueue(this.tally.findings, {
      limit: this.limit,
      elapsed: () => this.elapsed,
      runTime: () => this.scheduler.runTime,
    });
    this.sites = new SiteTables(store.folder);
    // Only open-ended campaigns use the site tables. With a fixed set of runs, each run must depend on its seed alone.
    this.scheduler = new Scheduler(
      this.tests,
      (spec) => (this.isOpenEnded ? this.sites.inform(spec) : spec),
      earlier?.costs,
    );
    supplySecrets(campaign.tests.map(({ resolved }) => resolved.spec));
    this.build = buildIdWith(campaign.tests.map(({ resolved }) => resolved));
    this.folder = new CampaignFolder(store.folder, campaign.name);
    this.folder.open();
    try {
      this.otherBuild = this.resume(fresh);
      this.folder.removePages();
      this.writeRecord();
    } catch (error) {
      this.folder.close();
      throw error;
    }
    this.resumed = this.tally.total.runs;
  }

  /** Restores the runs of an interrupted process, or sets them aside. Returns that process's build ID if it differs from this build. */
  private resume(fresh: boolean): string | undefined {
    const last = this.folder.record();
    const interrupted = last !== undefined && !last.ended && !fresh;
    if (interrupted && last.build === this.build) {
      this.startedAt = factsIn(last).startedAt ?? this.startedAt;
      const { reductions, failedTrials } = readResults(last);
      for (const [key, reduction] of reductions) {
        this.tally.findings.addReduction(key, reduction);
        this.reductions.spent += reduction.took ?? 0;
      }
      this.folder.read((line) => this.restoreLine(readRun<IndexLine>(line)));
      for (const line of failedTrials) if (this.tests.has(line.testId)) this.addFailedTrial(line);
    } else this.folder.startOver((line) => (line as IndexLine).valid !== true);
    return interrupted && last.build !== this.build ? last.build : undefined;
  }

  /** The expected total number of runs. Infinite if the seeds are endless or tests may end at a failure, unless runs are limited. */
  get total(): number {
    const remaining = this.scheduler.mayEndEarly ? Number.POSITIVE_INFINITY : this.scheduler.left;
    const all = this.tally.total.runs + remaining;
    return Math.min(all, this.campaign.stop.runs ?? Number.POSITIVE_INFINITY);
  }

  get isGeneral(): boolean {
    return this.campaign.tests.some(({ draw }) => draw !== undefined);
  }

  get hasUpgrades(): boolean {
    return this.campaign.tests.some(({ scenarios }) => scenarios?.has(UPGRADES));
  }

  /** The state that a reader of the store gets too. */
  get state(): CampaignState {
    return this.finalState ?? this.stateAt(undefined);
  }

  get isEndless(): boolean {
    return this.campaign.tests.some(({ seeds }) => !Number.isFinite(seedCount(seeds)));
  }

  get isOpenEnded(): boolean {
    return this.isEndless || this.campaign.stop.time !== undefined;
  }

  /** The coverage of sites, by system. */
  get siteCoverage(): Record<string, SiteCoverage> {
    return Object.fromEntries(
      [...this.tally.specs.values()].flatMap((spec) => {
        const coverage = this.sites.coverageOf(spec);
        return coverage === undefined ? [] : [[spec.system, coverage]];
      }),
    );
  }

  get testsDone(): number {
    return this.scheduler.testsDone;
  }

  /** The campaign's real running time in ms, excluding interruptions. */
  get elapsed(): number {
    return this.earlierElapsed + this.elapsedNow;
  }

  /** Real time of this process alone, ms. */
  get elapsedNow(): number {
    return performance.now() - this.began;
  }

  /** Stores and counts failures that are not among the campaign's runs. Returns the new findings. */
  protected storeExtraFailures(reports: readonly RunReport[], chunk: Chunk): Finding[] {
    if (reports.length === 0) return [];
    this.folder.ensureOwn();
    const findings = reports.flatMap((report) => {
      const found = {
        ...this.withCauses(report),
        isTrial: true,
        run: this.persist(() => keepRun(this.store, report, chunk, this.isGeneral)),
      } as const;
      return this.addFailedTrial(
        {
          ...found,
          causes: found.causes ?? causesFromSummary(found, chunk.spec, false),
        },
        report.whole,
      );
    });
    this.persist(() => this.writeRecord());
    return findings;
  }

  /** Stores and counts the replay of an earlier failure, unless it has passed. Returns the new findings. */
  protected storeReplay(
    failure: EarlierFailure,
    { chunk, rejection }: Replay,
    report?: RunReport,
  ): Finding[] {
    const { earlierFailures, tally } = this;
    const undecided = (reason: string) => {
      const report = earlierFailures.undecided(failure, chunk, reason);
      return report ? this.storeRecurrence(failure, report, chunk) : [];
    };
    if (rejection !== undefined) return undecided(`the module rejects that run: ${rejection}`);
    if (report === undefined) return [];
    const { valid, kinds, lacksFinalReads } = report.line;
    if (valid === 'unknown') return undecided(`its replay is ${kinds?.[0]}`);
    const found = valid === true ? [] : this.storeRecurrence(failure, report, chunk);
    if (valid === 'crashed') return found;
    const hasRecurred = !valid && earlierFailures.recursIn(failure, this.failedTrials.at(-1)!.causes!);
    if (!hasRecurred && lacksFinalReads)
      return [...found, ...undecided(`another failure ends its replay early: ${kinds?.[0]}`)];
    earlierFailures.settle(failure, hasRecurred);
    if (failure.origin && !hasRecurred) tally.followUps.addFailure(failure.origin);
    return found;
  }

  /** If the replay was the same run as before, its reduction still holds. */
  private storeRecurrence(failure: EarlierFailure, report: RunReport, chunk: Chunk): Finding[] {
    const { findings } = this.tally;
    const before = new Set(findings.all.map(({ id }) => id));
    this.storeExtraFailures([{ ...report, line: { ...report.line, isRecurrence: true } }], chunk);
    const original = this.failedTrials.at(-1)!;
    const reduction = reductionFor(failure, original);
    const cause = original.causes?.find(({ symptom }) => symptom === reduction?.cause?.symptom);
    if (cause !== undefined && original.run !== undefined)
      this.storeReduction({ ...reduction, of: findings.caseOf(cause), original, run: original.run });
    // The time is better spent on new bugs.
    if (findings.of(failure.id)) this.reductions.withdraw(original);
    return findings.all.filter(({ id }) => !before.has(id));
  }

  /** Failures that turned out to be known share a record for each case, so that the record does not grow with their number. */
  protected storeReduction(reduction: Reduction): void {
    const { findings } = this.tally;
    const { of, cause, explainedBy = 'known', trials = 0, took = 0 } = reduction;
    const key = `${of}: ${cause === undefined ? explainedBy : findings.reductions.size}`;
    const earlier = findings.reductions.get(key);
    const sums = {
      trials: trials + (earlier?.trials ?? 0),
      took: took + (earlier?.took ?? 0),
      repeats: 1 + (earlier?.repeats ?? 0),
    };
    findings.addReduction(key, cause === undefined ? { ...reduction, ...sums } : reduction);
    this.folder.ensureOwn();
    if (earlier === undefined) this.persist(() => this.writeRecord());
  }

  /** Stores and counts a trial of a reduction that has shown another failure. Returns the new findings. */
  protected storeFailedTrial(line: RunSummary, whole?: WholeRun): Finding[] {
    const findings = this.addFailedTrial(line, whole);
    this.folder.ensureOwn();
    this.persist(() => this.writeRecord());
    return findings;
  }

  /** Stores and counts the runs that are new. A few failing runs of each finding are written, before their index lines. Returns the new findings. */
  protected storeReports(reports: readonly RunReport[], chunk: Chunk, parts?: RunParts): Finding[] {
    this.folder.ensureOwn();
    const at = Math.round(this.elapsed);
    const lines: IndexLine[] = [];
    const findings: Finding[] = [];
    for (const report of reports) {
      const summary = parts ? this.withParts(report, parts) : this.withCauses(report);
      const isSingle = this.isGeneral && chunk.spec.nodes === 1;
      const line = this.note(isSingle ? withoutReplicaDoubt(summary) : summary, summary.took ?? report.took);
      if (line === undefined) continue;
      this.tally.addCpu(report.cpu);
      // With a fixed set of runs, the results must not depend on the order in which the runs end.
      const isKept = line.valid === true || this.tally.needsRun(line, !this.isOpenEnded);
      const run = isKept ? this.persist(() => keepRun(this.store, report, chunk, this.isGeneral)) : undefined;
      this.persist(() => report.sites && this.sites.add(chunk.spec, report.sites, at));
      lines.push({ ...line, ...(run === undefined ? {} : { run }), at });
      findings.push(...this.count(lines.at(-1)!));
      if (parts !== undefined) this.leads.add(report, chunk.spec);
      this.offer(lines.at(-1)!, report.whole);
      findings.push(...this.storeExtraFailures(report.further ?? [], chunk));
    }
    if (lines.length > 0) this.persist(() => this.folder.append(lines.map(storedRun)));
    return findings;
  }

  /** Writes to the store, unless that has failed before. */
  protected persist<T>(write: () => T): T | undefined {
    try {
      return this.storeError === undefined ? write() : undefined;
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      this.storeError = error;
      return undefined;
    }
  }

  private addFailedTrial(line: RunSummary, whole?: WholeRun): Finding[] {
    this.failedTrials.push(line);
    const findings = this.tally.addFailedTrial(line);
    this.offer(line, whole);
    return findings;
  }

  private withCauses(report: RunReport): RunSummary {
    const { whole } = report;
    const line = this.isGeneral ? withAllKinds(report) : report.line;
    const test = this.tests.get(line.testId);
    if (line.valid !== false || whole === undefined || test === undefined) return line;
    const causes = causesOf(test.resolved, whole.outcome, historyOf(whole));
    return causes.length === 0 ? line : { ...line, causes };
  }

  private withParts(report: RunReport, drawn: RunParts): RunSummary {
    const line = withUpgradeAdvice(this.withCauses(report));
    const { cpuTime = 0, shrinkTime = 0 } = line.native?.counts ?? {};
    // A native batch draws its own faults, and may use several cores.
    const isNative = line.native !== undefined && line.native.unavailable === undefined;
    return {
      ...line,
      parts: isNative
        ? { ...drawn, faults: [], ingredients: [], avoided: undefined }
        : { ...drawn, ...(line.native && { group: 'other' }) },
      took: Math.round(Math.max(report.took, cpuTime + shrinkTime)),
      ...(!isNative && this.tally.novelty.newIn(report)),
      ...(this.tally.findings.haveOldSymptoms(this.tally.causesOf(line)) && { isRepeat: true }),
    };
  }

  /** Queues an invalid run for reduction, unless the campaign expects failures (seeded bugs). */
  private offer(line: RunSummary, whole?: WholeRun): void {
    if (this.campaign.expect === 'valid' && line.valid === false)
      this.reductions.offer(line, this.tests.get(line.testId)!, whole);
  }

  private note(line: RunSummary, took?: number): RunSummary | undefined {
    return this.scheduler.record(line, took, this.tally.findings.areRepeated(line.causes ?? []));
  }

  private count({ seen: _, ...line }: RunSummary): Finding[] {
    this.costs.add(line);
    this.series?.add(line);
    return this.tally.add(line);
  }

  /** Counts a run of an earlier process. */
  private restoreLine(line: IndexLine): void {
    if (this.note(line, line.took) !== undefined) {
      this.count(line);
      this.offer(line);
    }
    this.earlierElapsed = Math.max(this.earlierElapsed, line.at);
  }

  /** Records why the campaign has ended. Returns `store` instead if its results could not be stored. */
  protected end(ending: Ending): Ending {
    const leads = this.persist(() =>
      this.leads.select((spec, reason) => keepLead(this.store, spec, reason, this.startedAt)),
    );
    if (ending !== 'interrupted' && this.tally.total.operations > 0)
      this.persist(() =>
        this.series?.save(
          this.tally,
          { costs: this.scheduler.learned, runCosts: this.costs.learned },
          this.earlierFailures,
        ),
      );
    const state = this.stateAt(ending, leads);
    this.persist(() => this.folder.write(state.record));
    this.finalState = this.storeError === undefined ? state : { ...state, ending: 'store' };
    return this.finalState.ending!;
  }

  private writeRecord(): void {
    this.folder.write(this.stateAt(undefined).record);
  }

  private stateAt(ending: Ending | undefined, leads: readonly Lead[] = []): CampaignState {
    const { tally, campaign, startedAt, build, options, failedTrials } = this;
    const endFacts = ending && {
      ending,
      runsLeftInSurvey: this.isGeneral
        ? this.scheduler.runsLeftInSurvey(tally.draws.pendingIn(campaign.tests))
        : 0,
      stopped: this.stopped.all,
      ...(leads.length > 0 && { leads }),
      series: this.series?.factsOf(tally, this.earlierFailures),
    };
    return stateOf(this, { startedAt, build, options, failedTrials, endFacts });
  }
}

/** A general campaign tests durability on single nodes on purpose, and compares replicas in its other runs. */
function withoutReplicaDoubt(line: RunSummary): RunSummary {
  const { doubts = [], ...rest } = line;
  const others = doubts.filter((doubt) => doubt !== ONE_REPLICA);
  return others.length === doubts.length ? line : { ...rest, ...(others.length > 0 && { doubts: others }) };
}
