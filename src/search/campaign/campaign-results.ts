import type { CoverageReport } from '../../core/code-coverage/report.ts';
import type { Campaign, CampaignTest } from '../../core/spec/campaign/campaign.ts';
import { seedCount } from '../../core/spec/campaign/seed-plan.ts';
import { testIdOf } from '../../core/spec/campaign/test-id.ts';
import { supplySecrets } from '../../core/spec/secret-parameters.ts';
import { MILLISECOND } from '../../core/world/nanos.ts';
import { causesOf } from '../../findings/causes-of.ts';
import type { Entry } from '../../findings/entry.ts';
import type { Finding, Reduction } from '../../findings/finding.ts';
import type { RunSummary } from '../../findings/run-summary.ts';
import { causesFromSummary } from '../../findings/summary-causes.ts';
import { CampaignFolder } from '../../store/campaign-folder.ts';
import type { Store } from '../../store/store.ts';
import { StoreError } from '../../store/store-error.ts';
import type { Chunk, RunReport, WholeRun } from '../executor/chunk.ts';
import { type SiteCoverage, SiteTables } from '../explore/site-tables.ts';
import { ReductionQueue } from '../reduce/reduction-queue.ts';
import { historyOf } from '../shrink/trial-runs.ts';
import { buildIdWith } from './build.ts';
import { type CampaignOptions, stateOf } from './campaign-record.ts';
import { type CampaignFacts, type CampaignState, type Ending, factsIn } from './campaign-state.ts';
import { planOf } from './general/gaps.ts';
import { UPGRADES } from './general/scenarios.ts';
import { keepRun } from './keep-run.ts';
import type { Learned } from './learned/learned.ts';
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
  readonly known: readonly Entry[] | undefined;
  readonly sites: SiteTables;
  readonly stopped = new StoppedRuns();
  readonly folder: CampaignFolder;
  /** The first error of the store, such as a full disk. Later results count only in memory, so a resumed campaign repeats them. */
  storeError: StoreError | undefined;
  /** The time limit in ms; infinite if there is none. */
  readonly limit: number;
  readonly store: Store;
  readonly scheduler: Scheduler;
  readonly reductions: ReductionQueue;
  /** When the campaign began, as an ISO 8601 time. */
  startedAt = new Date().toISOString();
  /** Whether the active runs are being stopped. */
  isStopped = false;
  /** Why no further run begins. */
  protected ending: Ending | undefined;
  /** The error that ended the campaign early. Later results are dropped, since they may be wrong for the same reason. */
  protected failure: { readonly error: unknown } | undefined;
  /** Receives the findings that a stored failure is the first to show. */
  protected onFindings: (findings: readonly Finding[]) => void = () => {};
  private readonly failedTrials: RunSummary[] = [];
  private readonly build: string;
  private readonly options: CampaignOptions;
  /** The state as of the campaign's end. */
  private finalState: CampaignState | undefined;
  private readonly began = performance.now();
  /** The real time that earlier processes spent on the resumed runs, in ms. */
  private earlierElapsed = 0;

  /** Opens the campaign in the store. Throws a `UsageError` when another process runs it. */
  constructor(
    campaign: Campaign,
    store: Store,
    fresh: boolean,
    known: readonly Entry[] | undefined,
    options: CampaignOptions,
    earlier: Learned | undefined,
  ) {
    this.known = known;
    this.options = options;
    this.campaign = campaign;
    this.store = store;
    this.tests = new Map(campaign.tests.map((test) => [testIdOf(test), test]));
    this.tally = new Tally(
      new Map([...this.tests].map(([id, test]) => [id, test.resolved.spec])),
      this.isGeneral,
      known,
      this.isGeneral ? planOf(campaign) : undefined,
      earlier,
    );
    if (this.hasUpgrades) this.tally.expectUpgrades();
    this.limit = (campaign.stop.time ?? Number.POSITIVE_INFINITY) / MILLISECOND;
    this.reductions = new ReductionQueue(
      this.tally.findings,
      {
        limit: this.limit,
        elapsed: () => this.elapsed,
        runTime: () => this.scheduler.runTime,
      },
      options.updatesKnown,
    );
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
      for (const line of failedTrials) if (this.tests.has(line.testId)) this.countExtra(line);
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
    return isEndless(this.campaign);
  }

  get isOpenEnded(): boolean {
    return isOpenEnded(this.campaign);
  }

  /** Whether further runs may begin. */
  get isRunning(): boolean {
    return this.ending === undefined;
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

  /** Stores and counts a failure outside the campaign's runs, and returns its line. `onCounted` precedes the announcement of its findings. */
  storeExtraFailure(
    report: RunReport,
    chunk: Chunk,
    origin: NonNullable<RunSummary['origin']>,
    onCounted?: (line: RunSummary) => void,
  ): RunSummary {
    const found = this.withCauses(report);
    if (this.failure !== undefined) return found;
    this.folder.ensureOwn();
    const run = found.run ?? this.persist(() => keepRun(this.store, report, chunk, this.isGeneral));
    const line = {
      ...found,
      origin,
      run,
      causes: found.causes ?? causesFromSummary(found, chunk.spec, false),
    };
    const { findings } = this.tally;
    const before = new Set(findings.all.map(({ id, status }) => `${id} ${status}`));
    this.countExtra(line, report.whole);
    onCounted?.(line);
    this.persist(() => this.writeRecord());
    this.onFindings(findings.all.filter(({ id, status }) => !before.has(`${id} ${status}`)));
    return line;
  }

  protected storeReduction(reduction: Reduction): void {
    const { findings } = this.tally;
    const { size } = findings.reductions;
    findings.record(reduction);
    this.folder.ensureOwn();
    if (findings.reductions.size > size) this.persist(() => this.writeRecord());
  }

  /** Stores and counts the runs that are new. A few failing runs of each finding are written, before their index lines. */
  protected storeReports(
    reports: readonly RunReport[],
    chunk: Chunk,
    lineOf: (report: RunReport) => RunSummary,
    onCounted: (report: RunReport) => void,
  ): void {
    this.folder.ensureOwn();
    const at = Math.round(this.elapsed);
    const lines: IndexLine[] = [];
    const findings: Finding[] = [];
    for (const report of reports) {
      const summary = lineOf(report);
      const line = this.note(summary, summary.took ?? report.took);
      if (line === undefined) continue;
      this.tally.addCpu(report.cpu);
      // With a fixed set of runs, the results must not depend on the order in which the runs end.
      const isKept = line.valid === true || this.tally.needsRun(line, !this.isOpenEnded);
      const run = isKept ? this.persist(() => keepRun(this.store, report, chunk, this.isGeneral)) : undefined;
      this.persist(() => report.sites && this.sites.add(chunk.spec, report.sites, at));
      lines.push({ ...line, ...(run === undefined ? {} : { run }), at });
      findings.push(...this.count(lines.at(-1)!));
      onCounted(report);
      this.offer(lines.at(-1)!, report.whole);
      for (const further of report.further ?? []) this.storeExtraFailure(further, chunk, 'extra');
    }
    if (lines.length > 0) this.persist(() => this.folder.append(lines.map(storedRun)));
    this.onFindings(findings);
  }

  /** Writes to the store, unless that has failed before. */
  persist<T>(write: () => T): T | undefined {
    try {
      return this.storeError === undefined ? write() : undefined;
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      this.storeError = error;
      return undefined;
    }
  }

  /** A run's line with the causes of its violation. */
  withCauses({ line, whole }: RunReport): RunSummary {
    const test = this.tests.get(line.testId);
    if (line.valid !== false || line.causes || whole === undefined || test === undefined) return line;
    const causes = causesOf(test.resolved, whole.outcome, historyOf(whole));
    return causes.length === 0 ? line : { ...line, causes };
  }

  private countExtra(line: RunSummary, whole?: WholeRun): void {
    this.failedTrials.push(line);
    this.tally.addExtraFailure(line);
    this.offer(line, whole);
  }

  /** Queues an invalid run for reduction, unless the campaign expects failures (seeded bugs). */
  private offer(line: RunSummary, whole?: WholeRun): void {
    if (this.campaign.expect === 'valid' && line.valid === false)
      this.reductions.offer(line, this.tests.get(line.testId)!.resolved, whole);
  }

  private note(line: RunSummary, took?: number): RunSummary | undefined {
    return this.scheduler.record(line, took, this.tally.findings.areRepeated(line.causes ?? []));
  }

  private count({ seen: _, ...line }: RunSummary): Finding[] {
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
  protected end(facts: CampaignFacts, coverage: CoverageReport | undefined): Ending {
    const state = { ...this.stateAt({ ...facts, stopped: this.stopped.all }), coverage };
    this.persist(() => this.folder.write(state.record));
    this.finalState = this.storeError === undefined ? state : { ...state, ending: 'store' };
    return this.finalState.ending!;
  }

  private writeRecord(): void {
    this.folder.write(this.stateAt(undefined).record);
  }

  private stateAt(endFacts: CampaignFacts | undefined): CampaignState {
    const { startedAt, build, options, failedTrials } = this;
    return stateOf(this, { startedAt, build, options, failedTrials, endFacts });
  }
}

function isEndless({ tests }: Campaign): boolean {
  return tests.some(({ seeds }) => !Number.isFinite(seedCount(seeds)));
}

/** Whether a campaign has no fixed set of runs. Only then may a run depend on earlier runs and campaigns. */
export function isOpenEnded(campaign: Campaign): boolean {
  return isEndless(campaign) || campaign.stop.time !== undefined;
}
