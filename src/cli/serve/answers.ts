import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { statUserPath } from '../../core/runtime/stats-at.ts';
import { html, runsIn } from '../../report/html/html.ts';
import { storedRecord } from '../../run/stored-runs/stored-record.ts';
import { hasFile, textIn } from '../../store/plain-file.ts';
import { openRun } from '../../store/recorded-run.ts';
import { REPORT_FILE } from '../../store/run-folder.ts';
import type { Store } from '../../store/store.ts';
import { ensureInside } from './inside.ts';
import { campaignPage } from './pages/campaign.ts';
import { type ListedRun, overviewPage, RUNS_ON_A_PAGE, type UnreadableCampaign } from './pages/overview.ts';
import { runPage } from './pages/run.ts';
import { type CampaignState, WatchedCampaign } from './watched-campaign.ts';

/** Maps URLs to the pages of a store. It never writes to the store. */
export class StorePages {
  private readonly store: Store;
  private readonly momus: string;
  private readonly watched = new Map<string, WatchedCampaign>();

  /** `momus` is the command that the user runs Momus with. */
  constructor(store: Store, momus: string) {
    this.store = store;
    this.momus = momus;
  }

  /** Renders the page at a URL, or returns undefined if there is no such page. Throws a `UsageError` if the store cannot be read. */
  async page({ pathname, searchParams }: URL): Promise<string | undefined> {
    const [kind = '', name = '', part, ...extraSegments] = pathname.slice(1).split('/').map(decoded);
    if (extraSegments.length > 0) return undefined;
    const { folder } = this.store;
    if (kind === '') return this.overview(Math.max(1, Math.trunc(Number(searchParams.get('page'))) || 1));
    // Accept only names from the store's own listings, which prevents path traversal.
    if (kind === 'campaigns' && part === undefined && this.campaigns().includes(name))
      return campaignPage(folder, this.campaignState(name));
    if (kind !== 'runs' || !this.store.ids().includes(name)) return undefined;
    ensureInside(folder, this.store.folderOf(name));
    if (part === undefined) return runPage(folder, name, await storedRecord(this.store, name, this.momus));
    return part === 'report' ? this.report(name) : undefined;
  }

  private overview(page: number): string {
    const ids = this.store.ids();
    const runs = ids.slice((page - 1) * RUNS_ON_A_PAGE, page * RUNS_ON_A_PAGE);
    const campaigns = page > 1 ? [] : this.campaigns().map((name) => this.stateOrError(name));
    const latest = (campaign: CampaignState | UnreadableCampaign) =>
      'last' in campaign ? (campaign.last ?? 0) : 0;
    return overviewPage(
      this.store.folder,
      campaigns.sort((a, b) => latest(b) - latest(a)),
      { runs: runs.map((id) => this.summarize(id)), total: ids.length, page },
    );
  }

  private summarize(id: string): ListedRun {
    const folder = this.store.folderOf(id);
    const base = { id, stored: statUserPath(folder)?.mtimeMs ?? 0 };
    try {
      ensureInside(this.store.folder, folder);
      const { valid, anomalies } = openRun(folder);
      return { ...base, valid, anomalies, hasReport: hasFile(join(folder, REPORT_FILE)) };
    } catch (error) {
      return {
        ...base,
        valid: 'unknown',
        anomalies: [],
        hasReport: false,
        problem: (error as Error).message,
      };
    }
  }

  /** Rebuilds a report from the run data in its file, so that scripts in an untrusted file are never served. */
  private report(id: string): string | undefined {
    const file = join(this.store.folderOf(id), REPORT_FILE);
    const runs = runsIn(textIn(file) ?? '');
    return runs.length === 0 ? undefined : html(id, runs);
  }

  private campaigns(): string[] {
    const folder = join(this.store.folder, 'campaigns');
    return statUserPath(folder)?.isDirectory() ? readdirSync(folder) : [];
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
    let watched = this.watched.get(name);
    if (watched === undefined) {
      ensureInside(this.store.folder, join(this.store.folder, 'campaigns', name));
      this.watched.set(name, (watched = new WatchedCampaign(this.store.folder, name)));
    }
    return watched.look();
  }
}

/** Decodes a path segment. A malformed segment is returned unchanged. */
function decoded(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}
