import { join } from 'node:path';
import { statUserPath } from '../../core/runtime/stat-user-path.ts';
import { sourcesOf } from '../../report/coverage/source-files.ts';
import { html, runsIn } from '../../report/html/html.ts';
import { trialPage } from '../../report/html/trial/trial-page.ts';
import { commandForRun } from '../../report/record/commands.ts';
import { storedTrial } from '../../run/page/shown-trial.ts';
import { storedRecord } from '../../run/stored-runs/stored-record.ts';
import { nightsIn } from '../../search/campaign/nights.ts';
import { WatchedCampaign } from '../../search/campaign/watched-campaign.ts';
import { FINDING_PAGES } from '../../store/campaign-folder.ts';
import { COVERAGE_FILES } from '../../store/coverage-file.ts';
import { hasFile, textIn } from '../../store/plain-file.ts';
import { openRun } from '../../store/recorded-run.ts';
import { REPORT_FILE } from '../../store/run-folder.ts';
import type { Store } from '../../store/store.ts';
import { campaignPage, type ShownCampaign } from '../pages/campaign.ts';
import { coveragePage } from '../pages/coverage.ts';
import { findingPage } from '../pages/finding.ts';
import type { Site } from '../pages/frame.ts';
import { type ListedRun, overviewPage, RUNS_ON_A_PAGE, type UnreadableCampaign } from '../pages/overview.ts';
import { type FindingOfRun, runPage } from '../pages/run.ts';
import { resultOf } from '../reports/campaign-result.ts';
import { ensureInside } from './ensure-inside.ts';

/** The error for a URL without a page. Its message is shown to the user. */
export class NotFound extends Error {}

/**
 * Renders the pages of `momus serve` from a store, the directory of recorded test runs and campaigns (batches of
 * runs). It never writes to the store. `servedLinks` has the URLs.
 */
export class StorePages {
  private readonly store: Store;
  private readonly momus: string;
  private readonly watchers = new Map<string, WatchedCampaign>();

  /** `momus` is how the user invokes Momus, such as `npx momus`. The pages show it in suggested commands. */
  constructor(store: Store, momus: string) {
    this.store = store;
    this.momus = momus;
  }

  /** Renders the page at a URL. Throws `NotFound` if there is no such page, and a `UsageError` if the store cannot be read. */
  async page({ pathname, searchParams }: URL, site: Site): Promise<string> {
    if (pathname === '/')
      return this.overview(site, Math.max(1, Math.trunc(Number(searchParams.get('page'))) || 1));
    const [section, name = '', ...rest] = pathname.slice(1).split('/').map(decodeSegment);
    // Accept only names from the store's own listings, which prevents path traversal.
    if (section === 'campaigns' && this.store.campaignNames().includes(name)) {
      if (rest.length === 0) return campaignPage(site, this.campaign(name));
      if (rest.join('/') === COVERAGE_FILES.page) return this.coverage(site, name);
      if (rest.length === 2 && rest[0] === FINDING_PAGES) return this.finding(site, name, rest[1]!);
    }
    if (section === 'runs' && this.store.ids().includes(name)) {
      // Throws if a symlink leads out of the store.
      ensureInside(this.store.folder, this.store.folderOf(name));
      if (rest.length === 0)
        return runPage(site, await storedRecord(this.store, name, this.momus), this.findingsOf(name));
      if (rest.join('/') === 'report') return this.report(site, name);
    }
    throw new NotFound('The store has no run or campaign with that name.');
  }

  private overview(site: Site, page: number): string {
    const ids = this.store.ids();
    const runs = ids.slice((page - 1) * RUNS_ON_A_PAGE, page * RUNS_ON_A_PAGE);
    const campaigns = page > 1 ? [] : this.campaigns();
    return overviewPage(site, campaigns, {
      runs: runs.map((id) => this.summarize(id)),
      total: ids.length,
      page,
    });
  }

  private finding(site: Site, name: string, id: string): Promise<string> {
    const campaign = this.campaign(name);
    // A reduction may have given the finding another ID since the link was shown.
    const finding = campaign.state.tally.findings.of(id);
    if (finding === undefined) throw new NotFound(`The campaign ${name} has no finding with that ID.`);
    const { store, momus } = this;
    const { smallest: run } = finding;
    if (run !== undefined && store.has(run)) ensureInside(store.folder, store.folderOf(run));
    const nights = nightsIn(store, (other) => this.watch(other));
    return findingPage(site, { finding, campaign, nights }, { store, momus });
  }

  private coverage(site: Site, name: string): string {
    const report = this.watch(name).poll().coverage;
    if (report === undefined) throw new NotFound(`The campaign ${name} has no code coverage.`);
    const replay = commandForRun('replay', { momus: this.momus, run: 'RUN', store: this.store.named });
    return coveragePage(site, report, sourcesOf(report), replay);
  }

  /** The findings that a run shows in the latest campaign that has stored it. */
  private findingsOf(run: string): FindingOfRun[] {
    const byCampaign = this.campaigns().map((campaign) => {
      if ('problem' in campaign) return [];
      const { name } = campaign.result;
      return this.watch(name)
        .findingsOf(run)
        .map((finding) => [name, finding] as const);
    });
    return byCampaign.find((findings) => findings.length > 0) ?? [];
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
  private async report({ links }: Site, run: string): Promise<string> {
    const { store, momus } = this;
    const trial = await storedTrial(store.folderOf(run), momus);
    if (trial?.report !== undefined) return trialPage(trial, links.run(run));
    const runs = runsIn(textIn(join(store.folderOf(run), REPORT_FILE)) ?? '');
    if (runs.length > 0) return html(run, runs, links.run(run));
    const replay = commandForRun('replay', { momus, run, store: store.named });
    throw new NotFound(`The run ${run} has no report yet. This command writes it: ${replay} --report`);
  }

  /** All campaigns, the latest first. An unreadable campaign has its error instead, so that it does not hide the others. */
  private campaigns(): (ShownCampaign | UnreadableCampaign)[] {
    const campaigns = this.store.campaignNames().map((name) => {
      try {
        return this.campaign(name);
      } catch (error) {
        return { name, problem: (error as Error).message, startedAt: 0 };
      }
    });
    return campaigns.sort((a, b) => b.startedAt - a.startedAt);
  }

  private campaign(name: string): ShownCampaign {
    const { store, momus } = this;
    const watched = this.watch(name);
    const state = watched.poll();
    return {
      state,
      // The directory names a campaign, even if it was renamed.
      result: { ...resultOf(state, { store, momus }), name },
      startedAt: watched.startedAt(state.record),
      progress: state.ending === undefined ? watched.folder.progress() : undefined,
    };
  }

  private watch(name: string): WatchedCampaign {
    return this.watchers.getOrInsertComputed(name, () => {
      ensureInside(this.store.folder, join(this.store.folder, 'campaigns', name));
      return new WatchedCampaign(this.store.folder, name);
    });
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
