import { Chalk } from 'chalk';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import { counted, grouped } from '../../../core/text/counts.ts';
import { blindSpotText, guaranteeLines } from '../../../report/blind-spots.ts';
import { type Markup, markup } from '../../../report/html/markup.ts';
import { cut, sanitizeName } from '../../../report/layout.ts';
import { describeFaultCounts } from '../../../run/perform/fault-counts.ts';
import type { TestCounts } from '../../../search/campaign/tally.ts';
import type { SiteCoverage } from '../../../search/explore/site-tables.ts';
import type { Finding } from '../../../search/findings/finding.ts';
import { detailLines } from '../../reports/campaign-details.ts';
import { asExpected } from '../../reports/campaign-outcome.ts';
import { failuresText, formatCoarseDuration, rateText } from '../../reports/campaign-progress.ts';
import { faultTable } from '../../reports/fault-table.ts';
import { findingName, isFailing, needsOf } from '../../reports/finding-list.ts';
import { formatSiteCoverage } from '../../reports/site-coverage.ts';
import type { CampaignState } from '../watched-campaign.ts';
import { ago, frame } from './frame.ts';

/** Maximum displayed length of a failure's name. */
const MAX_NAME_LENGTH = 160;

const PLAIN = { paint: new Chalk({ level: 0 }), width: 120 };

/** Renders a campaign's row in the overview. */
export function campaignLine(state: CampaignState): Markup {
  const { record, tally } = state;
  const failed =
    tally.findings.all.some(
      (finding) => finding.valid !== 'unknown' && isFailing(finding, record.known !== undefined),
    ) && record.expect === 'valid';
  return markup`<tr>
<td class="name"><a href="campaigns/${encodeURIComponent(record.name)}">${record.name}</a></td>
<td>${bar(state)}</td>
<td>${progressOf(state)}</td>
<td class="${failed ? 'accent' : 'soft'}">${failuresText(tally)}</td>
<td class="soft when">${stateOf(state)}</td>
</tr>`;
}

/** Renders the page of a campaign: its progress and the failures found so far. */
export function campaignPage(store: string, state: CampaignState): string {
  const { record, specs, tally, elapsedMs } = state;
  const rate = elapsedMs === 0 ? '' : `, ${rateText(tally.total.runs / (elapsedMs / 1e3))}`;
  const findings = tally.findings.all;
  const unseen = tally.findings.unseen(new Set(record.subjects));
  const coverage = [
    ...(tally.plan
      ? []
      : [...tally.coverage.struck.values()].map(
          (counts) => `faults and changes: ${describeFaultCounts(counts)}`,
        )),
    ...[...tally.coverage.guarantees].flatMap(([system, guarantees]) =>
      guaranteeLines(guarantees).map((line) => `${system}: ${line}`),
    ),
    ...tally.coverage.blindSpotsOf(...specs.values()).map((spot) => `blind spot: ${blindSpotText(spot)}`),
    ...detailLines(tally),
  ];
  const tables = [
    ...(tally.plan ? [faultTable(tally, PLAIN)] : []),
    ...Object.entries(record.sites ?? {}).map(([system, sites]) =>
      formatSiteCoverage(system, sites as SiteCoverage, PLAIN),
    ),
  ];
  return frame(
    { title: record.name, store, root: '../', live: true },
    markup`<p class="kicker">Campaign, ${stateOf(state)}</p>
<h1>${record.name}</h1>
<p>${bar(state)} ${progressOf(state)}${rate}, ${formatCoarseDuration(tally.total.nanos)} simulated, ${failuresText(tally)}</p>`,
    findings.length > 0 &&
      markup`<section><h2>Findings</h2><table>
<thead><tr><th>ID</th><th>status</th><th>runs</th><th>what</th><th>faults</th><th>smallest run</th></tr></thead>
<tbody>${findings.map(findingLine)}</tbody></table></section>`,
    unseen.length > 0 &&
      markup`<section><h2>Known findings not seen</h2><table>
<tbody>${unseen.map(({ id, finding, reason, link }) => markup`<tr><td>${id}</td><td>${finding ?? reason ?? link ?? ''}</td></tr>`)}</tbody></table></section>`,
    coverage.length + tables.length > 0 &&
      markup`<section><h2>Coverage</h2>${tables.map((text) => markup`<pre>${text}</pre>`)}${coverage.map((line) => markup`<p>${line}</p>`)}</section>`,
    markup`<section><h2>Tests</h2><table>
<thead><tr><th></th><th>system</th><th>workload</th><th>nemeses</th><th>runs</th><th>found</th></tr></thead>
<tbody>${[...specs].map(([id, spec]) => testLine(spec, tally.tests.get(id)!, record))}</tbody></table></section>`,
  );
}

function findingLine(finding: Finding): Markup {
  const { id, status, count, summary, reference, fastest, smallest: run } = finding;
  const details = [summary, reference]
    .filter(Boolean)
    .map((text) => markup`<br><span class="soft">${text!}</span>`);
  return markup`<tr><td>${id}</td><td>${status}</td><td class="number">${grouped(count)}</td>
<td><span class="${status === 'new' ? 'accent' : 'soft'}">${findingName(finding, MAX_NAME_LENGTH)}</span>${details}</td><td>${needsOf(finding).flat().join(' ')}</td>
<td>${run === undefined ? `seed ${fastest.seed}` : markup`<a href="../runs/${encodeURIComponent(run)}">${run}</a>`}</td></tr>`;
}

function testLine(spec: TestSpec, counts: TestCounts, record: CampaignState['record']): Markup {
  const { runs, kinds } = counts;
  const isExpected = asExpected(spec, counts, record);
  const found = [...kinds].sort((a, b) => b[1] - a[1]).map(([kind, times]) => `${grouped(times)} ${kind}`);
  const nemeses = (spec.nemeses ?? []).map(({ name }) => name).join(', ');
  const isUntested = runs + counts.failedProbes === 0;
  const className = isUntested ? 'soft' : isExpected ? 'right' : 'accent';
  return markup`<tr><td class="sign"><b class="${className}">${isUntested ? '-' : isExpected ? '✓' : '✗'}</b></td>
<td class="name">${sanitizeName([spec.system, ...(spec.bugs ?? [])].join(' with '))}</td><td>${sanitizeName(spec.workload)}</td><td>${nemeses || 'none'}</td>
<td class="number">${grouped(runs)}</td><td class="${isExpected ? 'soft' : 'accent'}">${cut(found.join(', '), MAX_NAME_LENGTH) || (runs > 0 && 'nothing')}</td></tr>`;
}

function bar({ record, tally }: CampaignState): Markup | false {
  return (
    record.runs !== undefined &&
    markup`<progress value="${tally.total.runs}" max="${record.runs}"></progress>`
  );
}

function progressOf({ record, tally }: CampaignState): string {
  const { runs } = tally.total;
  return record.runs === undefined || record.ended
    ? counted(runs, 'run')
    : `${grouped(runs)} of ${counted(record.runs, 'run')}`;
}

function stateOf({ record, lastRunAt, isOpen }: CampaignState): string {
  const when = lastRunAt === undefined ? '' : `, last run ${ago(lastRunAt)}`;
  return `${record.ended ? 'over' : isOpen ? 'under way' : 'interrupted'}${when}`;
}
