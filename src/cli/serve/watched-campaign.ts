import { UsageError } from '../../core/errors/usage-error.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { RunSummary } from '../../run/campaign/chunk.ts';
import type { Reduction } from '../../run/campaign/findings/findings.ts';
import type { KnownFinding } from '../../run/campaign/findings/known-findings.ts';
import { Tally } from '../../run/campaign/tally.ts';
import { CampaignFolder, type CampaignRecord } from '../../store/campaign-folder.ts';

/** A snapshot of a campaign's state. */
export interface CampaignState {
  readonly record: CampaignRecord;
  /** The campaign's tests, keyed by cell ID. */
  readonly specs: ReadonlyMap<string, TestSpec>;
  readonly tally: Tally;
  /** The elapsed real time in ms, excluding interruptions. */
  readonly took: number;
  /** When the last run finished, in ms since the epoch; undefined before the first run. */
  readonly last: number | undefined;
  /** Whether a process is running the campaign, or was killed while running it. */
  readonly isOpen: boolean;
}

/** Follows a campaign that another process is running. Each call of `look` reads only the new lines. */
export class WatchedCampaign {
  private readonly folder: CampaignFolder;
  private begun: number | undefined;
  private readOffset = 0;
  private took = 0;
  private specs: ReadonlyMap<string, TestSpec> = new Map();
  private tally = new Tally(this.specs);

  constructor(store: string, name: string) {
    this.folder = new CampaignFolder(store, name);
  }

  look(): CampaignState {
    const begun = this.folder.begun();
    const record = this.folder.record();
    if (record === undefined) throw new UsageError(`${this.folder.path} holds no campaign`);
    // Start over if the record was rewritten. That happens when a campaign begins, resumes, has reduced a run, or ends.
    if (begun !== this.begun) {
      this.begun = begun;
      this.readOffset = 0;
      this.took = 0;
      this.specs = new Map(Object.entries(record.cells as Readonly<Record<string, TestSpec>>));
      this.tally = new Tally(
        this.specs,
        record.isGeneral === true,
        record.known as KnownFinding[] | undefined,
      );
      for (const [id, reduction] of Object.entries(record.reductions ?? {}))
        this.tally.findings.addReduction(id, reduction as Reduction);
    }
    this.readOffset = this.folder.follow(this.readOffset, (line) =>
      this.count(line as RunSummary & { readonly at: number }),
    );
    const { specs, tally, took } = this;
    return { record, specs, tally, took, last: this.folder.touched(), isOpen: this.folder.isOpen() };
  }

  private count({ at, seen: _, ...line }: RunSummary & { readonly at: number }): void {
    if (!this.specs.has(line.cell)) return;
    this.tally.add(line);
    this.took = Math.max(this.took, at);
  }
}
