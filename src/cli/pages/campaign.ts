import { counted, grouped } from '../../core/text/counts.ts';
import type { Finding } from '../../findings/finding.ts';
import { byGroup } from '../../report/blind-spots.ts';
import { type Markup, markup, type Part } from '../../report/html/markup.ts';
import { cut } from '../../report/layout.ts';
import type { CampaignState } from '../../search/campaign/campaign-state.ts';
import type { SiteCoverage } from '../../search/explore/site-tables.ts';
import { detailLines } from '../reports/campaign-details.ts';
import { type CampaignResult, extraFailures, runsByResult } from '../reports/campaign-result.ts';
import { MARKS } from '../reports/campaign-verdict.ts';
import type { FaultTable } from '../reports/fault-table.ts';
import { evidenceOf, findingName, findingTotals, frequencyOf, needsOf } from '../reports/finding-list.ts';
import { siteLines } from '../reports/site-coverage.ts';
import type { TestRow } from '../reports/test-table.ts';
import { coverageSection } from './coverage.ts';
import { COLOURS, dateOf, frame, link, mark, type Site, section, table } from './frame.ts';

/** Maximum displayed length of a finding's name. */
export const MAX_NAME_LENGTH = 160;

/** A campaign as its pages show it. */
export interface ShownCampaign {
  readonly state: CampaignState;
  readonly result: CampaignResult;
  /** When it began, in ms since 1970. */
  readonly startedAt: number;
  /** The terminal's progress line, while it runs. */
  readonly progress?: string | undefined;
}

/** Renders the page of a campaign: its verdict and advice, its findings, and what it has and has not tested. */
export function campaignPage(site: Site, campaign: ShownCampaign): string {
  const { state, result } = campaign;
  const { name, verdict, findings: report, faults, tests, tested, hasCoverage } = result;
  const listed = (title: string, status: Finding['status']) => {
    const findings = report.findings.filter((finding) => finding.status === status);
    return section(
      title,
      findings.map((finding) => findingEntry(site, result, finding)),
    );
  };
  const unseen = report.unseen.map(({ id, finding, reason, link }) => [id, finding ?? reason ?? link ?? '']);
  return frame(
    site,
    { title: `${MARKS[`${verdict.valid}`]} ${name}`, live: true },
    summary(campaign),
    listed(report.hasKnown ? 'New findings' : 'Findings', 'new'),
    listed('Documented weaknesses', 'documented'),
    listed('Known findings', 'known'),
    section(
      `Known findings not seen in ${counted(report.runs, 'run')}`,
      table('', ['ID', 'finding'], unseen),
    ),
    hasCoverage && result.code && coverageSection(result.code, site.links.coverage(name)),
    section('Leads', leads(result)),
    hasCoverage && [
      section('What was not verified', blindSpots(result)),
      section(
        'What was tested',
        paragraphs(tested),
        faults ? faultTable(faults) : testTable(tests),
        details(state),
      ),
    ],
  );
}

function summary({ state, result, startedAt, progress }: ShownCampaign): Markup {
  const { name, verdict, counts, exitCode, findings, work, earlyEnd, stopped } = result;
  const { record, facts, ending } = state;
  const runs = runsByResult(counts).map(([valid, text], i) => markup`${i > 0 && ', '}${mark(valid)} ${text}`);
  const extra = extraFailures(counts).map((text) => markup`; ${mark(false)} ${text}`);
  const outcome = verdict.valid === true ? 'passed' : `did not pass, exit code ${exitCode}`;
  const status = ending === undefined ? 'running' : facts.ending && outcome;
  return markup`<section class="summary">
<p class="kicker">${[`Campaign ${name}`, dateOf(startedAt), status].filter(Boolean).join(' · ')}</p>
<h1 class="${COLOURS[`${verdict.valid}`]}">${MARKS[`${verdict.valid}`]} ${verdict.text}</h1>
${verdict.advice !== '' && markup`<p class="advice">${verdict.advice}</p>`}
${ending === undefined && markup`<p role="status">${record.runs !== undefined && markup`<progress value="${counts.runs}" max="${record.runs}"></progress> `}${progress}</p>`}
${earlyEnd !== undefined && markup`<p class="doubt">${earlyEnd}</p>`}
<p>${counted(counts.runs, 'run')}: ${runs}${extra}${findings.findings.length > 0 && markup`<br>${findingTotals(findings)}`}</p>
<div class="soft">${paragraphs([...work, ...(stopped === undefined ? [] : [stopped])])}</div></section>`;
}

function findingEntry(
  { links }: Site,
  { name, findings: { runs } }: CampaignResult,
  finding: Finding,
): Markup {
  const { id, status, reference } = finding;
  const lines = [
    evidenceOf(finding, MAX_NAME_LENGTH),
    needsOf(finding).flat().join(' '),
    reference === undefined ? '' : `${status === 'known' ? 'reason' : 'source'} ${reference}`,
  ];
  return markup`<article class="finding" data-status="${status}">
<h3>${link(links.finding(name, id), findingName(finding, MAX_NAME_LENGTH))}</h3>
<p class="soft"><code>${id}</code> · ${frequencyOf(finding, runs)}</p>${paragraphs(lines.filter(Boolean))}</article>`;
}

function leads({ leads }: CampaignResult): Part {
  const entries = leads.map(
    ({ title, text, replay }) =>
      markup`<h3>${title}</h3><p class="line">${text}</p><p class="line soft"><code>${replay}</code></p>`,
  );
  return (
    entries.length > 0 && [
      markup`<p class="soft">These rare errors occurred in passing runs. They do not affect the verdict.</p>`,
      entries,
    ]
  );
}

/** Unlike the terminal, the page has room for all of them. */
function blindSpots({ blindSpots: { ofCampaign, ofRuns, remarks, isStrict } }: CampaignResult): Part {
  const groups = byGroup([...ofCampaign, ...ofRuns], isStrict).map(
    ({ heading, members }) =>
      markup`<h3 class="doubt">${heading}</h3><ul class="spots">${members.map(({ line }) => markup`<li>${line.slice(2)}</li>`)}</ul>`,
  );
  return [groups, remarks.length > 0 && markup`<div class="soft">${paragraphs(remarks)}</div>`];
}

function faultTable({ roles, faults }: FaultTable): Part {
  const cell = (count: number | undefined) =>
    count === undefined ? '-' : count === 0 ? markup`<b class="doubt">0</b>` : grouped(count);
  const rows = faults.map(({ name, counts, total }) => {
    const hasNoRole = counts.every((count) => count === undefined);
    return [hasNoRole ? `${name} (${grouped(total!)} in all)` : name, ...counts.map(cell)];
  });
  return table('counts', ['faults', ...roles], rows);
}

function testTable(tests: readonly TestRow[]): Part {
  const rows = tests.map(({ valid, settings, runs, found }) => [
    valid === undefined ? '-' : mark(valid),
    ...Object.values(settings),
    grouped(runs),
    cut(found, MAX_NAME_LENGTH),
  ]);
  return table('tests', ['', ...Object.keys(tests[0]?.settings ?? {}), 'runs', 'found'], rows);
}

function details({ record, tally }: CampaignState): Part {
  const lines = [
    ...Object.entries(record.sites ?? {}).flatMap(([system, sites]) =>
      siteLines(system, sites as SiteCoverage),
    ),
    ...detailLines(tally),
  ];
  return (
    lines.length > 0 && markup`<details><summary>Further details</summary>${paragraphs(lines)}</details>`
  );
}

function paragraphs(lines: readonly string[]): Part {
  return lines.map((line) => markup`<p class="line">${line}</p>`);
}
