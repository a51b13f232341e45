import { join } from 'node:path';
import { statUserPath } from '../../core/runtime/stat-user-path.ts';
import { html, runsIn } from '../../report/html/html.ts';
import { trialPage } from '../../report/html/trial/trial-page.ts';
import { storedTrial } from '../../run/page/shown-trial.ts';
import { storedRecord } from '../../run/stored-runs/stored-record.ts';
import { hasFile, textIn } from '../../store/plain-file.ts';
import { openRun } from '../../store/recorded-run.ts';
import { REPORT_FILE } from '../../store/run-folder.ts';
import type { Store } from '../../store/store.ts';
import { ensureInside } from './ensure-inside.ts';
import { campaignPage } from './pages/campaign.ts';
import { type ListedRun, overviewPage, RUNS_ON_A_PAGE, type UnreadableCampaign } from './pages/overview.ts';
import { runPage } from './pages/run.ts';
import { type CampaignState, WatchedCampaign } from './watched-campaign.ts';

/**
 * Renders the pages of `momus serve` from a store, the directory of recorded test runs and campaigns (batches of
 * runs). It never writes to the store. The URLs are `/`, `/campaigns/<name>`, `/runs/<id>` and `/runs/<id>/report`.
 */
export class StorePages {
  private readonly store: Store;
  private readonly momusCommand: string;
  private readonly watchers = new Map<string, WatchedCampaign>();

  /** `momusCommand` is how the user invokes Momus, such as `npx momus`. The pages show it in suggested commands. */
  constructor(store: Store, momusCommand: string) {
    this.store = store;
    this.momusCommand = momusCommand;
  }

  /** Renders the page at a URL, or returns undefined if there is no such page. Throws a `UsageError` if the store cannot be read. */
  async page({ pathname, searchParams }: URL): Promise<string | undefined> {
    const [section = '', name = '', subpage, ...extraSegments] = pathname
      .slice(1)
      .split('/')
      .map(decodeSegment);
    if (extraSegments.length > 0) return undefined;
    const { folder } = this.store;
    if (pathname === '/')
      return this.overview(Math.max(1, Math.trunc(Number(searchParams.get('page'))) || 1));
    // Accept only names from the store's own listings, which prevents path traversal.
    if (section === 'campaigns' && subpage === undefined && this.store.campaignNames().includes(name))
      return campaignPage(folder, this.campaignState(name));
    if (section !== 'runs' || !this.store.ids().includes(name)) return undefined;
    // Throws if a symlink leads out of the store.
    ensureInside(folder, this.store.folderOf(name));
    if (subpage === undefined)
      return runPage(folder, name, await storedRecord(this.store, name, this.momusCommand));
    return subpage === 'report' ? this.report(name) : undefined;
  }

  private overview(page: number): string {
    const ids = this.store.ids();
    const runs = ids.slice((page - 1) * RUNS_ON_A_PAGE, page * RUNS_ON_A_PAGE);
    const campaigns = page > 1 ? [] : this.store.campaignNames().map((name) => this.stateOrError(name));
    const lastRunTime = (campaign: CampaignState | UnreadableCampaign) =>
      'lastRunAt' in campaign ? (campaign.lastRunAt ?? 0) : 0;
    return overviewPage(
      this.store.folder,
      campaigns.sort((a, b) => lastRunTime(b) - lastRunTime(a)),
      { runs: runs.map((id) => this.summarize(id)), total: ids.length, page },
    );
  }

  private summarize(id: string): ListedRun {
    const folder = this.store.folderOf(id);
    const idAndTime = { id, stored: statUserPath(folder)?.mtimeMs ?? 0 };
    try {
      ensureInside(this.store.folder, folder);
      const { valid, anomalies } = openRun(folder);
      return { ...idAndTime, valid, anomalies, hasReport: hasFile(join(folder, REPORT_FILE)) };
    } catch (error) {
      return {
        ...idAndTime,
        valid: 'unknown',
        anomalies: [],
        hasReport: false,
        problem: (error as Error).message,
      };
    }
  }

  /** Extracts the data from a run's stored HTML report and renders it again. The stored file may contain untrusted scripts. */
  private async report(id: string): Promise<string | undefined> {
    const trial = await storedTrial(this.store.folderOf(id), this.momusCommand);
    if (trial?.report !== undefined) return trialPage(trial);
    const file = join(this.store.folderOf(id), REPORT_FILE);
    const runs = runsIn(textIn(file) ?? '');
    return runs.length === 0 ? undefined : html(id, runs);
  }

  /** Returns a campaign's state, or its error, so that an unreadable campaign does not hide the other campaigns. */
  private stateOrError(name: string): CampaignState | UnreadableCampaign {
    try {
      return this.campaignState(name);
    } catch (error) {
      return { name, problem: (error as Error).message };
    }
  }

  private campaignState(name: string): CampaignState {
    let watcher = this.watchers.get(name);
    if (watcher === undefined) {
      ensureInside(this.store.folder, join(this.store.folder, 'campaigns', name));
      this.watchers.set(name, (watcher = new WatchedCampaign(this.store.folder, name)));
    }
    return watcher.poll();
  }
}

/** Decodes a path segment. A malformed segment is returned unchanged. */
function decodeSegment(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}
