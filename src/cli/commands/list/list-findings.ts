import { sanitizeName } from '../../../report/layout.ts';
import { commandForRun } from '../../../report/record/commands.ts';
import { storedFinding } from '../../../search/campaign/stored-names.ts';
import type { Finding } from '../../../search/findings/finding.ts';
import type { Store } from '../../../store/store.ts';
import { EXIT } from '../../exit-codes.ts';
import { choose } from '../../flags/choose.ts';
import { findingList } from '../../reports/finding-list.ts';
import { WatchedCampaign } from '../../serve/watched-campaign.ts';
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
    const { record, tally } = new WatchedCampaign(store.folder, campaign).poll();
    const findings = tally.findings.all;
    if (json) {
      for (const failure of findings) terminal.out(jsonOutput({ campaign, failure: storedFinding(failure) }));
      continue;
    }
    const pointersOf = ({ smallest: run, fastest }: Finding) => [
      run === undefined
        ? (['seed', String(fastest.seed)] as const)
        : (['replay', commandForRun('replay', { momus: terminal.momus, run, store: store.named })] as const),
    ];
    const unseen = tally.findings.unseen(new Set(record.subjects));
    const report = {
      findings,
      unseen,
      versions: record.versions,
      hasKnown: record.known !== undefined,
      runs: tally.total.runs,
      pointersOf,
    };
    const title = `campaign ${sanitizeName(campaign)}${record.ended ? '' : ' (not finished)'}`;
    terminal.out(`${i === 0 ? '' : '\n'}${title}\n\n${findingList(report, terminal) || 'no finding'}`);
  }
  return EXIT.valid;
}
