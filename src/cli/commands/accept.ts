import { UsageError } from '../../core/errors/usage-error.ts';
import { quoted } from '../../core/spec/quoted.ts';
import { counted } from '../../core/text/counts.ts';
import { whyUnacceptable } from '../../findings/evidence.ts';
import { EXIT } from '../../findings/exit-codes.ts';
import type { Finding } from '../../findings/finding.ts';
import { hasEvidence } from '../../findings/finding.ts';
import type { CampaignState } from '../../search/campaign/campaign-state.ts';
import { finishReductions } from '../../search/campaign/finish-reductions.ts';
import { WatchedCampaign } from '../../search/campaign/watched-campaign.ts';
import { CampaignFolder } from '../../store/campaign-folder.ts';
import { isFile } from '../../store/plain-file.ts';
import { Store } from '../../store/store.ts';
import { choose } from '../flags/choose.ts';
import type { AcceptFlags } from '../flags/flags.ts';
import { addKnownFindings, knownFindingsOf } from '../flags/known-findings.ts';
import { replayFailures } from '../flags/replay-failures.ts';
import { findingName } from '../reports/finding-list.ts';
import type { Terminal } from '../terminal/terminal.ts';

const DEFAULT_FILE = 'known.yaml';

/** The value of `--reason` in the commands that Momus suggests. */
const PLACEHOLDER = 'TEXT';

/** Findings of one stored campaign. */
interface Chosen {
  readonly campaign: CampaignState;
  readonly findings: readonly Finding[];
}

/** `momus accept`: finishes the reductions of stored findings, and adds them to a known-findings file. Returns the exit code. */
export async function accept(
  ids: readonly string[],
  flags: AcceptFlags,
  terminal: Terminal,
): Promise<number> {
  const reason = flags.reason?.trim();
  if (!reason || reason === PLACEHOLDER)
    throw new UsageError(
      `--reason ${reason ? `${PLACEHOLDER} is a placeholder` : 'is required'}: say why these findings must not fail the job`,
    );
  const store = new Store(flags.store);
  const campaigns = storedCampaigns(store, flags.campaign);
  const chosen = ids.length === 0 ? [newFindings(campaigns, terminal)] : findingsWith(ids, campaigns);
  const { knownFile } = chosen[0]!.campaign.record;
  const file = flags.known ?? (knownFile && isFile(knownFile) ? knownFile : DEFAULT_FILE);
  // This reports the mistakes of an existing file before any run.
  knownFindingsOf({ updateKnown: file });
  const reduced = new Map<string, Finding>();
  const isInterrupted = await replayFailures(async (executor, isStopped) => {
    for (const one of chosen)
      for (const finding of await finishReductions(one.campaign, one.findings, {
        store,
        executor,
        isStopped,
      }))
        reduced.getOrInsert(finding.id, finding);
  }, terminal);
  if (isInterrupted) return EXIT.interrupted;
  const findings = [...reduced.values()].filter((finding) => !whyUnacceptable(finding));
  const changed = await addKnownFindings(file, findings, { reason, link: flags.link }, '--known');
  for (const finding of findings) {
    const note = changed.includes(finding) ? '' : ' (already listed)';
    terminal.out(`  ${finding.id}  ${findingName(finding, terminal.width / 2)}${note}`);
  }
  for (const { id } of changed.filter((one) => one.traits.after && !hasEvidence(one) && one.status === 'new'))
    terminal.err(
      `${id} could not be reduced here, so it covers only failures after the same classes of faults`,
    );
  terminal.out(
    `accepted ${counted(changed.length, 'finding')} in ${file}; campaigns use it with --known ${quoted(file)}`,
  );
  return EXIT.valid;
}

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
  const campaign = latest!();
  const { record, tally } = campaign;
  if (record.expect !== 'valid') throw new UsageError('known findings need a campaign file or a server');
  const fresh = tally.findings.all.filter(({ status }) => status === 'new');
  terminal.out(`campaign ${record.name}${record.ended ? '' : ' (not finished)'}`);
  for (const finding of fresh.filter(whyUnacceptable))
    terminal.err(`skipped ${finding.id}: ${whyUnacceptable(finding)}`);
  return { campaign, findings: fresh.filter((finding) => !whyUnacceptable(finding)) };
}

function findingsWith(ids: readonly string[], campaigns: readonly (() => CampaignState)[]): Chosen[] {
  return [...new Set(ids.map((id) => id.trim().toLowerCase()))].map((id) => {
    const findingIn = ({ tally }: CampaignState) => tally.findings.of(id);
    const campaign = campaigns.find((read) => findingIn(read()))?.();
    if (campaign === undefined)
      throw new UsageError(
        `no stored campaign has the finding ${JSON.stringify(id)}; momus list findings shows their IDs, and momus test accepts its own with --update-known`,
      );
    const finding = findingIn(campaign)!;
    const problem = whyUnacceptable(finding);
    if (problem !== undefined) throw new UsageError(`cannot accept ${id}: ${problem}`);
    return { campaign, findings: [finding] };
  });
}
