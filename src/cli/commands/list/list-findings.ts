import { EXIT } from '../../../findings/exit-codes.ts';
import { sanitizeName } from '../../../report/layout.ts';
import { storedFinding } from '../../../search/campaign/stored-names.ts';
import { WatchedCampaign } from '../../../search/campaign/watched-campaign.ts';
import type { Store } from '../../../store/store.ts';
import { choose } from '../../flags/choose.ts';
import { findingReportOf } from '../../reports/campaign-result.ts';
import { findingList } from '../../reports/finding-list.ts';
import { jsonOutput } from '../../terminal/json-output.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** `momus list findings`: prints the findings of one stored campaign or of all, also while they run. Returns the exit code. */
export function listFindings(
  store: Store,
  only: string | undefined,
  json: boolean,
  terminal: Terminal,
): number {
  const stored = store.campaignNames();
  if (stored.length === 0 && !json) terminal.out(`no campaign is stored in ${store.folder}`);
  const names = only === undefined || stored.length === 0 ? stored : [choose(only, stored, 'list findings')];
  for (const [i, campaign] of names.entries()) {
    const state = new WatchedCampaign(store.folder, campaign).poll();
    const { record, tally } = state;
    const findings = tally.findings.all;
    if (json) {
      for (const failure of findings) terminal.out(jsonOutput({ campaign, failure: storedFinding(failure) }));
      continue;
    }
    const report = { ...findingReportOf(state, { store, momus: terminal.momus }), accept: undefined };
    const title = `campaign ${sanitizeName(campaign)}${record.ended ? '' : ' (not finished)'}`;
    terminal.out(`${i === 0 ? '' : '\n'}${title}\n\n${findingList(report, terminal) || 'no finding'}`);
  }
  return EXIT.valid;
}
