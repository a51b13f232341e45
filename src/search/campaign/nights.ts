import { join } from 'node:path';
import { CAMPAIGN_PAGE } from '../../store/campaign-folder.ts';
import { isFile } from '../../store/plain-file.ts';
import type { Store } from '../../store/store.ts';
import { factsIn, type Occurrence } from './campaign-state.ts';
import { WatchedCampaign } from './watched-campaign.ts';

/** A stored campaign, typically one run of a nightly job. */
export interface Night {
  readonly name: string;
  /** In ms since 1970. */
  readonly startedAt: number;
  readonly findings: readonly Occurrence[];
  /** Whether its page is on disk. */
  readonly hasPage: boolean;
}

/** Lists the readable campaigns of a store, the latest first. `watch` may return a campaign that was polled before. */
export function nightsIn(
  store: Store,
  watch = (name: string) => new WatchedCampaign(store.folder, name),
): Night[] {
  const nights = store.campaignNames().flatMap((name): Night[] => {
    try {
      const campaign = watch(name);
      const record = campaign.folder.record();
      if (record === undefined) return [];
      const findings = factsIn(record).findings ?? campaign.poll().tally.findings.all;
      return [
        {
          name,
          startedAt: campaign.startedAt(record),
          findings,
          hasPage: isFile(join(campaign.folder.path, CAMPAIGN_PAGE)),
        },
      ];
    } catch {
      return [];
    }
  });
  return nights.sort((a, b) => b.startedAt - a.startedAt);
}
