import { UsageError } from '../../core/errors/usage-error.ts';
import { quoted } from '../../core/spec/quoted.ts';
import { counted } from '../../core/text/counts.ts';
import { EXIT } from '../../findings/exit-codes.ts';
import type { Finding } from '../../findings/finding.ts';
import { isSpecific } from '../../findings/symptom.ts';
import type { CampaignState } from '../../search/campaign/campaign-state.ts';
import { WatchedCampaign } from '../../search/campaign/watched-campaign.ts';
import { CampaignFolder } from '../../store/campaign-folder.ts';
import { isFile } from '../../store/plain-file.ts';
import { Store } from '../../store/store.ts';
import { choose } from '../flags/choose.ts';
import type { AcceptFlags } from '../flags/flags.ts';
import { addKnownFindings, knownFindingsOf, whyUnacceptable } from '../flags/known-findings.ts';
import { findingName } from '../reports/finding-list.ts';
import type { Terminal } from '../terminal/terminal.ts';

const DEFAULT_FILE = 'known.yaml';

/** `momus accept`: adds stored findings to a known-findings file, without running anything. Returns the exit code. */
export function accept(ids: readonly string[], flags: AcceptFlags, terminal: Terminal): number {
  const reason = flags.reason?.trim();
  if (!reason) throw new UsageError('--reason is required: say why these findings must not fail the job');
  const campaigns = storedCampaigns(new Store(flags.store), flags.campaign);
  const { record, findings } =
    ids.length === 0 ? newFindings(campaigns, terminal) : findingsWith(ids, campaigns);
  const file =
    flags.known ?? (record.knownFile && isFile(record.knownFile) ? record.knownFile : DEFAULT_FILE);
  // This reports the mistakes of an existing file before it is rewritten.
  knownFindingsOf({ updateKnown: file });
  const changed = addKnownFindings(file, findings, { reason, link: flags.link }, '--known');
  for (const finding of findings) {
    const note = changed.includes(finding) ? '' : ' (already listed)';
    terminal.out(`  ${finding.id}  ${findingName(finding, terminal.width / 2)}${note}`);
  }
  for (const { id } of changed.filter(isUnreduced))
    terminal.err(
      `${id} was not reduced, so it covers only failures with the same worst fault, under any settings`,
    );
  terminal.out(
    `accepted ${counted(changed.length, 'finding')} in ${file}; campaigns use it with --known ${quoted(file)}`,
  );
  return EXIT.valid;
}

function isUnreduced({ valid, symptom, kinds, faultClass, needs }: Finding): boolean {
  return valid === false && needs.length > 0 && faultClass === undefined && !isSpecific(symptom, kinds[0]!);
}

type Chosen = Pick<CampaignState, 'record'> & { readonly findings: readonly Finding[] };

/** The campaigns of a store, the latest first. Each is read when it is needed. */
function storedCampaigns(store: Store, only: string | undefined): (() => CampaignState)[] {
  const writtenAt = (name: string) => new CampaignFolder(store.folder, name).recordWrittenAt();
  const stored = store.campaignNames().filter((name) => writtenAt(name) !== undefined);
  if (stored.length === 0)
    throw new UsageError(
      `no campaign is stored in ${store.folder}; run momus campaign first, or pass --store`,
    );
  const names = only === undefined ? stored : [choose(only, stored, '--campaign')];
  // A campaign that was set aside as `NAME~1` is older than the others, although its files may be newer.
  const isSetAside = (name: string) => Number(/~\d+$/.test(name));
  return names
    .sort((a, b) => isSetAside(a) - isSetAside(b) || writtenAt(b)! - writtenAt(a)!)
    .map((name) => {
      let state: CampaignState | undefined;
      return () => (state ??= new WatchedCampaign(store.folder, name).poll());
    });
}

function newFindings([latest]: readonly (() => CampaignState)[], terminal: Terminal): Chosen {
  const { record, tally } = latest!();
  if (record.expect !== 'valid') throw new UsageError('known findings need a campaign file or a server');
  const fresh = tally.findings.all.filter(({ status }) => status === 'new');
  terminal.out(`campaign ${record.name}${record.ended ? '' : ' (not finished)'}`);
  for (const finding of fresh.filter(whyUnacceptable))
    terminal.err(`skipped ${finding.id}: ${whyUnacceptable(finding)}`);
  return { record, findings: fresh.filter((finding) => !whyUnacceptable(finding)) };
}

function findingsWith(ids: readonly string[], campaigns: readonly (() => CampaignState)[]): Chosen {
  const found = [...new Set(ids.map((id) => id.trim().toLowerCase()))].map((id) => {
    const findingIn = ({ tally }: CampaignState) => tally.findings.all.find((one) => one.id === id);
    const campaign = campaigns.find((read) => findingIn(read()))?.();
    if (campaign === undefined)
      throw new UsageError(
        `no stored campaign has the finding ${JSON.stringify(id)}; momus list findings shows their IDs`,
      );
    const finding = findingIn(campaign)!;
    const problem = whyUnacceptable(finding);
    if (problem !== undefined) throw new UsageError(`cannot accept ${id}: ${problem}`);
    return { record: campaign.record, finding };
  });
  return { record: found[0]!.record, findings: found.map(({ finding }) => finding) };
}
