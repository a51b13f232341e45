import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { RunSummary } from '../../src/search/campaign/chunk.ts';
import { WatchedCampaign } from '../../src/search/campaign/watched-campaign.ts';
import { CampaignFolder } from '../../src/store/campaign-folder.ts';
import { sitesIn } from '../known-bugs/search.ts';

/** The results of one campaign. */
export interface Measures {
  readonly runs: number;
  /** The sites that its runs have reached, and those at which they have injected a fault. */
  readonly reached: number;
  readonly covered: number;
  /** The findings with a violation that the system's documentation does not allow, and those that it allows. */
  readonly findings: number;
  readonly documented: number;
  /** The share of the runs' simulator events in runs that showed only findings of earlier runs. */
  readonly repeats: number;
}

/** Measures the only campaign of a store. It reads only stored formats, so the campaign may be from another build. */
export function measuresOf(store: string): Measures {
  const [name] = readdirSync(join(store, 'campaigns'));
  const { findings } = new WatchedCampaign(store, name!).poll().tally;
  const violations = findings.all.filter(({ valid }) => valid === false);
  const documented = violations.filter(({ status }) => status === 'documented').length;

  const seen = new Set<string>();
  const total = { runs: 0, events: 0, repeats: 0 };
  new CampaignFolder(store, name!).follow(0, (line) => {
    const { causes = [], events } = line as RunSummary;
    const ids = causes.map(({ id }) => findings.of(id)?.id ?? id);
    total.runs++;
    total.events += events;
    if (ids.length > 0 && ids.every((id) => seen.has(id))) total.repeats += events;
    for (const id of ids) seen.add(id);
  });

  const sites = sitesIn(store);
  return {
    runs: total.runs,
    reached: sites.length,
    covered: sites.filter(({ trials }) => Object.keys(trials).length > 0).length,
    findings: violations.length - documented,
    documented,
    repeats: total.repeats / Math.max(1, total.events),
  };
}
