import { UsageError } from '../../core/errors/usage-error.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { RunSummary } from '../../search/campaign/chunk.ts';
import { readResults, readRun } from '../../search/campaign/stored-names.ts';
import { Tally } from '../../search/campaign/tally.ts';
import type { KnownFinding } from '../../search/findings/known-findings.ts';
import { CampaignFolder, type CampaignRecord } from '../../store/campaign-folder.ts';

/** A snapshot of a campaign, which is a batch of tests that each run with many seeds. */
export interface CampaignState {
  /** The contents of `campaign.json`. */
  readonly record: CampaignRecord;
  /** The settings of each test, by ID. */
  readonly specs: ReadonlyMap<string, TestSpec>;
  /** The aggregated results of the runs so far. */
  readonly tally: Tally;
  /** The elapsed real time in ms, excluding interruptions. */
  readonly elapsedMs: number;
  /** When the last run finished, in ms since the epoch; undefined before the first run. */
  readonly lastRunAt: number | undefined;
  /** Whether a process is running the campaign, or was killed while running it. */
  readonly isOpen: boolean;
}

/** Follows the files of a campaign that another process is running. */
export class WatchedCampaign {
  private readonly folder: CampaignFolder;
  private recordWrittenAt: number | undefined;
  private readOffset = 0;
  private elapsedMs = 0;
  private specs: ReadonlyMap<string, TestSpec> = new Map();
  private tally = new Tally(this.specs);

  constructor(store: string, name: string) {
    this.folder = new CampaignFolder(store, name);
  }

  /** Returns the current state. It reads only the lines that were appended to `runs.jsonl` since the previous call. */
  poll(): CampaignState {
    const recordWrittenAt = this.folder.recordWrittenAt();
    const record = this.folder.record();
    if (record === undefined) throw new UsageError(`${this.folder.path} holds no campaign`);
    // Start over if the record was rewritten. That happens when a campaign begins, resumes, has shrunk a failing run, or ends.
    if (recordWrittenAt !== this.recordWrittenAt) {
      this.recordWrittenAt = recordWrittenAt;
      this.readOffset = 0;
      this.elapsedMs = 0;
      const { tests, plan, reductions, failedTrials } = readResults(record);
      this.specs = new Map(Object.entries(tests as Readonly<Record<string, TestSpec>>));
      // `isGeneral` marks a server's general campaign, which counts each kind of anomaly as a separate failure.
      this.tally = new Tally(
        this.specs,
        record.isGeneral === true,
        record.known as KnownFinding[] | undefined,
        plan,
      );
      // A reduction is the result of shrinking a failing run.
      for (const [id, reduction] of reductions) this.tally.findings.addReduction(id, reduction);
      for (const line of failedTrials) this.tally.addFailedTrial(line);
    }
    this.readOffset = this.folder.follow(this.readOffset, (line) => this.addRun(readRun(line)));
    const { specs, tally, elapsedMs } = this;
    return {
      record,
      specs,
      tally,
      elapsedMs,
      lastRunAt: this.folder.lastRunAt(),
      isOpen: this.folder.isOpen(),
    };
  }

  private addRun({
    at: finishedAtMs,
    seen: _coverage,
    ...summary
  }: RunSummary & { readonly at: number }): void {
    if (!this.specs.has(summary.testId)) return;
    this.tally.add(summary);
    this.elapsedMs = Math.max(this.elapsedMs, finishedAtMs);
  }
}
