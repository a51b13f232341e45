import { join } from 'node:path';
import type { CampaignState } from '../../search/campaign/campaign-state.ts';
import { nightsIn } from '../../search/campaign/nights.ts';
import { writeAtomically } from '../../store/atomic-write.ts';
import { CAMPAIGN_PAGE, CampaignFolder, FINDING_PAGES, LATEST_PAGE } from '../../store/campaign-folder.ts';
import { makeFolders } from '../../store/make-folders.ts';
import type { Store } from '../../store/store.ts';
import { resultOf } from '../reports/campaign-result.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { campaignPage } from './campaign.ts';
import { findingPage } from './finding.ts';
import { fileLinks } from './links.ts';

/** Writes the pages of a campaign and its findings to its directory, and prints the path. The top of the store gets a copy. An error does not change the verdict. */
export async function writeCampaignPages(
  state: CampaignState,
  store: Store,
  terminal: Terminal,
  { isQuiet = false } = {},
): Promise<void> {
  const { name } = state.record;
  const location = { store, momus: terminal.momus };
  const { path } = new CampaignFolder(store.folder, name);
  const campaign = {
    state,
    result: resultOf(state, location),
    startedAt: Date.parse(state.facts.startedAt!),
  };
  const siteAt = (depth: number) => ({ store: store.folder, links: fileLinks(name, depth) });
  const { findings } = campaign.result.findings;
  try {
    if (findings.length > 0) makeFolders(join(path, FINDING_PAGES));
    const nights = findings.length > 0 ? nightsIn(store) : [];
    for (const finding of findings) {
      const page = await findingPage(siteAt(3), { finding, campaign, nights }, location);
      writeAtomically(join(path, FINDING_PAGES, `${finding.id}.html`), page);
    }
    writeAtomically(join(path, CAMPAIGN_PAGE), campaignPage(siteAt(2), campaign));
    writeAtomically(join(store.folder, LATEST_PAGE), campaignPage(siteAt(0), campaign));
    if (!isQuiet) terminal.err(`report  ${join(path, CAMPAIGN_PAGE)}`);
  } catch (error) {
    if (isQuiet) return;
    terminal.err(terminal.paintErr.yellow(`no report of the campaign: ${(error as Error).message}`));
  }
}
