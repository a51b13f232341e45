import type { Verdict } from '../../../checkers/checker.ts';
import type { Outcome } from '../../core/spec/outcome.ts';
import { quoted } from '../../core/spec/quoted.ts';
import { counted } from '../../core/text/counts.ts';
import { whyUnacceptable } from '../../findings/evidence.ts';
import type { Finding } from '../../findings/finding.ts';
import { symptomsOf } from '../../findings/symptom.ts';
import { markup, type Part } from '../../report/html/markup.ts';
import { commandForRun } from '../../report/record/commands.ts';
import type { RunRecord } from '../../report/record/record.ts';
import { storedRecord } from '../../run/stored-runs/stored-record.ts';
import type { Night } from '../../search/campaign/nights.ts';
import type { Location } from '../reports/campaign-result.ts';
import { evidenceOf, factsOf, findingName, frequencyOf } from '../reports/finding-list.ts';
import { MAX_NAME_LENGTH, type ShownCampaign } from './campaign.ts';
import { command, dateOf, facts, frame, link, type Site, section, table } from './frame.ts';
import { reportLink } from './run.ts';
import { lastOutput, trailSection, violation } from './violation.ts';

const STATUSES: Readonly<Record<Finding['status'], string>> = {
  new: 'New finding',
  known: 'Known finding',
  documented: 'Documented weakness',
};

export interface ShownFinding {
  readonly finding: Finding;
  readonly campaign: ShownCampaign;
  /** All stored campaigns, the latest first. */
  readonly nights: readonly Night[];
}

/** Renders the page of a finding: what went wrong, what it needs, its smallest run, the campaigns that had it, and what to do. */
export async function findingPage(site: Site, shown: ShownFinding, location: Location): Promise<string> {
  const { finding, campaign } = shown;
  const { name, findings: report } = campaign.result;
  const { id, status, smallest: run } = finding;
  const record = await smallestRunOf(finding, location);
  const hasRecord = typeof record === 'object';
  const title = findingName(finding, MAX_NAME_LENGTH);
  const pointers = report.pointersOf(finding).filter(([label]) => !['replay', 'report'].includes(label));
  return frame(
    site,
    { title },
    markup`<section class="summary">
<p class="kicker">${link(site.links.campaign(name), `Campaign ${name}`)} · ${STATUSES[status]} <code>${id}</code> · ${frequencyOf(finding, report.runs)}</p>
<h1 class="${status === 'new' ? 'accent' : ''}">${title}</h1>
<p class="advice">${evidenceOf(finding, MAX_NAME_LENGTH)}</p>
${facts([
  ...factsOf(finding, { pointersOf: () => pointers }),
  ['smallest run', run && link(hasRecord ? site.links.run(run) : undefined, run)],
])}
${hasRecord ? reportLink(site, record) : record && markup`<p class="doubt">${record}</p>`}</section>`,
    hasRecord && [trailSection(record), record.findings.map(violation)],
    section('Next steps', commands(shown, hasRecord ? record : undefined, location)),
    section('Campaigns with this finding', nightTable(site, shown)),
    hasRecord && lastOutput(record),
  );
}

/** Returns the record of the finding's smallest run, or why it cannot be read. Undefined if no run is stored. */
async function smallestRunOf(
  finding: Finding,
  { store, momus }: Location,
): Promise<RunRecord | string | undefined> {
  const { smallest: run, valid } = finding;
  if (run === undefined || valid === 'crashed') return undefined;
  if (!store.has(run)) return `The run ${run} is no longer in the store.`;
  try {
    return await storedRecord(store, run, momus, (outcome) => verdictsOn(finding, outcome));
  } catch (error) {
    return (error as Error).message;
  }
}

/** A run may show several findings, so this keeps only the anomalies of one. */
function verdictsOn(
  { symptom, kinds }: Finding,
  outcome: Pick<Outcome, 'spec' | 'verdicts'>,
): readonly Verdict[] {
  const own =
    symptomsOf(outcome).find(({ key }) => key === symptom)?.anomalies ??
    outcome.verdicts.flatMap(({ anomalies }) => anomalies.filter(({ kind }) => kinds.includes(kind)));
  if (own.length === 0) return outcome.verdicts;
  return outcome.verdicts.map((verdict) => ({
    ...verdict,
    anomalies: verdict.anomalies.filter((one) => own.includes(one)),
  }));
}

function commands(
  { finding, campaign }: ShownFinding,
  record: RunRecord | undefined,
  { store, momus }: Location,
): Part {
  const { id, status, valid, smallest: run } = finding;
  const [, replay] = campaign.result.findings.pointersOf(finding).find(([label]) => label === 'replay') ?? [];
  const inStore = store.named === undefined ? '' : ` --store ${quoted(store.named)}`;
  const mayAccept = status === 'new' && !campaign.result.expectsBugs && !whyUnacceptable(finding);
  return [
    command('Replay it', replay),
    command('Find the moment at which it became inevitable', record?.commands.why),
    valid === false &&
      run !== undefined &&
      command(
        'Save it as a regression test',
        `${commandForRun('save', { momus, run })} regressions${inStore}`,
      ),
    mayAccept &&
      command(
        'Accept it, so that only other findings fail a campaign with --known',
        `${momus} accept ${id} --reason TEXT${inStore}`,
      ),
  ];
}

function nightTable({ links }: Site, { finding, nights }: ShownFinding): Part {
  const rows = nights.flatMap(({ name, startedAt, findings, hasPage }) => {
    const same = findings.find(
      ({ id, also }) => id === finding.id || also.includes(finding.id) || finding.also.includes(id),
    );
    if (same === undefined) return [];
    return [
      [
        dateOf(startedAt),
        link(hasPage || links.isServed ? links.campaign(name) : undefined, name),
        same.status,
        counted(same.count, 'run'),
      ],
    ];
  });
  return table('', ['started', 'campaign', 'status', 'seen in'], rows);
}
