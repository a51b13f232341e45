import { existsSync } from 'node:fs';
import { CoverageTally } from '../../../core/code-coverage/coverage-tally.ts';
import type { CodeHits } from '../../../core/code-coverage/hit-collector.ts';
import type { ProgramHits } from '../../../core/code-coverage/program-hits.ts';
import type { CoverageGrowth, CoverageReport } from '../../../core/code-coverage/report.ts';
import { Sources } from '../../../core/code-coverage/sources.ts';
import { coverageOptionsOf } from '../../../run/judging/coverage-options.ts';
import { writeCoverage } from '../../../store/coverage-file.ts';
import { CoverageJournal } from '../../../store/coverage-journal.ts';
import type { LearnedFile } from '../../../store/learned-file.ts';
import type { Chunk, Executor, RunReport } from '../../executor/chunk.ts';
import type { CampaignResults } from '../campaign-results.ts';
import { RECENT, recentRunsOf } from '../general/novelty.ts';
import { keepSpecOnly } from '../keep-run.ts';
import { functionKeyOf } from './function-key.ts';
import { type LearnedCoverage, learnedCoverageFile } from './learned-coverage.ts';

/** Coverage has stopped growing if the recent runs have added at most this share of it. */
const NEGLIGIBLE = 0.05;

const NOTHING_LEARNED: LearnedCoverage = { campaigns: 0, runs: 0, gains: [], programs: {} };

interface JournalEntry {
  readonly code: CodeHits;
  /** The number of the campaign's runs that had ended before. */
  readonly after: number;
  /** The IDs of the runs that were stored, by seed. */
  readonly runs: Record<string, string | undefined>;
}

/** The code coverage of a general campaign, together with that of the earlier campaigns of its series. */
export class CampaignCoverage {
  private readonly results: CampaignResults;
  private readonly file: LearnedFile<LearnedCoverage> | undefined;
  private readonly earlier: LearnedCoverage;
  private readonly journal: CoverageJournal<JournalEntry>;
  private readonly tally: CoverageTally;
  private readonly sources = new Sources();
  private readonly gains: LearnedCoverage['gains'];
  private covered = 0;

  /** `series` is the name of the series, if the campaign belongs to one. */
  constructor(results: CampaignResults, series: string | undefined) {
    this.results = results;
    this.file = series === undefined ? undefined : learnedCoverageFile(results.store.folder, series);
    this.earlier = this.file?.read() ?? NOTHING_LEARNED;
    this.gains = [...this.earlier.gains];
    const { tests, upgradeFrom } = results.campaign;
    this.tally = new CoverageTally({
      ...coverageOptionsOf(
        tests.map(({ resolved }) => resolved),
        upgradeFrom,
      ),
      onProgram: (program) => this.inherit(program, this.earlier),
    });
    this.journal = new CoverageJournal(results.folder.path);
    if (results.resumed === 0) this.journal.remove();
    this.journal.read(({ code, after, runs }) => this.count(code, after, (seed) => runs[seed]));
  }

  /** Returns an executor whose runs, including probes and the trials of reductions, count towards the coverage. */
  measuring(executor: Executor): Executor {
    const perform: Executor['perform'] = async (chunk, onStopped) => {
      const reports = await executor.perform({ ...chunk, measuresCoverage: true }, onStopped);
      for (const { code } of reports) if (code !== undefined) this.add(code, chunk, reports);
      return reports;
    };
    return new Proxy(executor, {
      get: (target, name) => (name === 'perform' ? perform : Reflect.get(target, name)),
    });
  }

  /** Stores the report. An interrupted campaign passes its coverage on only after it is resumed. */
  end(isInterrupted: boolean): CoverageReport {
    const { results, earlier, covered } = this;
    const runs = earlier.runs + results.tally.total.runs;
    const report = {
      ...this.tally.report,
      ...(covered > 0 && { growth: this.growthAfter(runs) }),
      ...(earlier.campaigns > 0 && { earlierCampaigns: earlier.campaigns }),
    };
    results.persist(() => {
      writeCoverage(results.folder.path, report);
      if (isInterrupted) return;
      if (report.programs.length > 0) this.save(runs);
      this.journal.remove();
    });
    return report;
  }

  private add(code: CodeHits, chunk: Chunk, reports: readonly RunReport[]): void {
    const { results } = this;
    const entry: JournalEntry = { code, after: results.tally.total.runs, runs: {} };
    this.count(code, entry.after, (seed) => (entry.runs[seed] ??= this.keep(seed, chunk, reports)));
    results.persist(() => this.journal.append(entry));
  }

  private count(code: CodeHits, after: number, runOf: (seed: string) => string | undefined): void {
    const gain = this.tally.add(code, runOf);
    this.covered += gain;
    if (gain > 0) this.gains.push([this.earlier.runs + after, gain]);
  }

  /** Stores the spec of a run. The seed of a search or of a native batch stands for many runs, and so has none. */
  private keep(
    seed: string,
    { spec, native, crashLimit }: Chunk,
    reports: readonly RunReport[],
  ): string | undefined {
    const { store, startedAt } = this.results;
    const { line, timeLimit } = reports.find((report) => String(report.line.seed) === seed) ?? {};
    if (line?.fingerprint === undefined || native !== undefined || crashLimit !== undefined) return undefined;
    const replayed = { ...spec, seed: line.seed, ...(timeLimit && { timeLimit }) };
    const reason = 'only the spec is stored. The run was the first to reach some functions of the server';
    return this.results.persist(() => keepSpecOnly(store, replayed, reason, startedAt));
  }

  private inherit(program: ProgramHits, { programs }: LearnedCoverage): void {
    if (!Object.hasOwn(programs, program.name)) return;
    const known = programs[program.name]!;
    const isStored = new Map<string, boolean>();
    const hasRun = (run: string) => existsSync(this.results.store.folderOf(run));
    for (const [i, one] of program.functions.entries()) {
      const [missed, run] = known[functionKeyOf(one, this.sources)] ?? [];
      if (missed === undefined) continue;
      this.covered += program.addFunction(i, missed);
      if (run && isStored.getOrInsertComputed(run, hasRun)) program.runs[i] ??= run;
    }
  }

  private growthAfter(runs: number): CoverageGrowth {
    const { covered, gains } = this;
    const recentRuns = recentRunsOf(runs);
    const recent = gains.filter(([after]) => after >= runs - recentRuns);
    const recentlyNew = Math.min(
      covered,
      recent.reduce((sum, [, gain]) => sum + gain, 0),
    );
    return { covered, recentRuns, recentlyNew, hasLevelledOff: recentlyNew <= NEGLIGIBLE * covered };
  }

  private save(runs: number): void {
    const { file, tally, sources, earlier } = this;
    if (file === undefined) return;
    // Another campaign of the series may have ended meanwhile.
    const latest = file.read() ?? NOTHING_LEARNED;
    const programs: LearnedCoverage['programs'] = {};
    for (const program of tally.programs) {
      if (latest.campaigns > earlier.campaigns) this.inherit(program, latest);
      const known = (programs[program.name] ??= {});
      for (const [i, one] of program.functions.entries()) {
        const missed = program.missedIn(i);
        if (missed !== undefined) known[functionKeyOf(one, sources)] = [missed, program.runs[i] ?? null];
      }
    }
    const gains = this.gains.filter(([after]) => after >= runs - RECENT.most);
    file.write({
      campaigns: latest.campaigns + 1,
      runs,
      gains,
      programs: { ...latest.programs, ...programs },
    });
  }
}
