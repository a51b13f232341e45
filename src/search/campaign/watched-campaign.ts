import { UsageError } from '../../core/errors/usage-error.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { Entry } from '../../findings/entry.ts';
import type { Finding } from '../../findings/finding.ts';
import type { RunSummary } from '../../findings/run-summary.ts';
import { CampaignFolder, type CampaignRecord } from '../../store/campaign-folder.ts';
import { readCoverage } from '../../store/coverage-file.ts';
import { isReplayable } from '../reduce/reduction-queue.ts';
import { type CampaignState, factsIn } from './campaign-state.ts';
import { readResults, readRun } from './stored-names.ts';
import { Tally } from './tally.ts';

/** Follows the files of a stored campaign, which another process may be running. */
export class WatchedCampaign {
  readonly folder: CampaignFolder;
  private recordWrittenAt: number | undefined;
  /** The file is large, so it is read only when it is needed. */
  private coverage: { readonly report: CampaignState['coverage'] } | undefined;
  private readOffset = 0;
  private lastRunMs = 0;
  private tally = new Tally(new Map());
  /** The lines of the stored runs, by their IDs. */
  private readonly storedRuns = new Map<string, RunSummary>();

  constructor(store: string, name: string) {
    this.folder = new CampaignFolder(store, name);
  }

  /** Returns the current state. It reads only the lines that were appended to `runs.jsonl` since the previous call. */
  poll(): CampaignState {
    // A campaign writes its last record before it unlocks, so a campaign that ends meanwhile does not seem interrupted.
    const isRunning = this.folder.isLocked();
    const recordWrittenAt = this.folder.recordWrittenAt();
    const record = this.folder.record();
    if (record === undefined) throw new UsageError(`${this.folder.path} holds no campaign`);
    const facts = factsIn(record);
    // Start over if the record was rewritten. That happens when a campaign begins, resumes, has shrunk a failing run, or ends.
    if (recordWrittenAt !== this.recordWrittenAt) {
      this.recordWrittenAt = recordWrittenAt;
      this.coverage = undefined;
      this.readOffset = 0;
      this.lastRunMs = 0;
      this.storedRuns.clear();
      const { tests, plan, reductions, failedTrials } = readResults(record);
      this.tally = new Tally(
        new Map(Object.entries(tests as Readonly<Record<string, TestSpec>>)),
        record.isGeneral === true,
        record.known as Entry[] | undefined,
        plan,
      );
      if (facts.hasUpgrades) this.tally.expectUpgrades();
      for (const [id, reduction] of reductions) this.tally.findings.addReduction(id, reduction);
      for (const line of failedTrials) this.tally.addExtraFailure(this.remember(line));
    }
    this.readOffset = this.folder.follow(this.readOffset, (line) => this.addRun(readRun(line)));
    const coverage = () => (this.coverage ??= { report: readCoverage(this.folder.path) }).report;
    return {
      record,
      facts,
      tally: this.tally,
      get coverage() {
        return facts.ending === undefined ? undefined : coverage();
      },
      elapsedMs: Math.max(this.lastRunMs, facts.elapsedMs ?? 0),
      ending: facts.ending ?? (record.ended ? 'seeds' : isRunning ? undefined : 'interrupted'),
    };
  }

  /** When the campaign began, in ms since 1970. Releases up to 0.9.0 did not store that, so the time of the record stands for it. */
  startedAt(record: CampaignRecord): number {
    return Date.parse(factsIn(record).startedAt ?? '') || (this.folder.recordWrittenAt() ?? 0);
  }

  /** The findings that a stored run shows, as of the latest poll. */
  findingsOf(run: string): Finding[] {
    const { findings, specs } = this.tally;
    const reduction = findings.reductions.values().find((one) => one.run === run && one.cause !== undefined);
    if (reduction !== undefined) return [findings.of(findings.known.findingOf(reduction)) ?? []].flat();
    const line = this.storedRuns.get(run);
    if (line === undefined) return [];
    const spec = specs.get(line.testId)!;
    return findings.ofRun(spec, this.tally.causesOf(line), isReplayable(spec, line));
  }

  private addRun({ at, seen: _coverage, ...line }: RunSummary & { readonly at: number }): void {
    if (!this.tally.specs.has(line.testId)) return;
    this.tally.add(this.remember(line));
    this.lastRunMs = Math.max(this.lastRunMs, at);
  }

  private remember(line: RunSummary): RunSummary {
    if (line.run !== undefined) this.storedRuns.set(line.run, line);
    return line;
  }
}
