import type { TestSpec } from '../../../core/spec/test-spec.ts';
import { counted, grouped } from '../../../core/text/counts.ts';
import { cut, nameText } from '../../../report/layout.ts';
import type { CellCounts, DistinctFailure } from '../../../run/campaign/tally.ts';
import { failuresText, spokenTime } from '../../reports/campaign-progress.ts';
import { asExpected, failureName } from '../../reports/campaign-report.ts';
import { type Markup, markup } from '../markup.ts';
import type { CampaignSight } from '../watched-campaign.ts';
import { ago, frame } from './frame.ts';

/** Columns of a failure's name that are shown. */
const LONGEST = 160;

/** A campaign among others. */
export function campaignLine(sight: CampaignSight): Markup {
  const { record, tally } = sight;
  const failed = tally.failed > 0 && record.expect === 'valid';
  return markup`<tr>
<td class="name"><a href="/campaigns/${encodeURIComponent(record.name)}">${record.name}</a></td>
<td>${bar(sight)}</td>
<td>${progressOf(sight)}</td>
<td class="${failed ? 'accent' : 'soft'}">${failuresText(tally)}</td>
<td class="soft when">${stateOf(sight)}</td>
</tr>`;
}

/** The page of a campaign: its progress and the failures found so far. */
export function campaignPage(store: string, sight: CampaignSight): string {
  const { record, specs, tally, took } = sight;
  const rate = took === 0 ? '' : `, ${(tally.total.runs / (took / 1e3)).toFixed(1)} runs/s`;
  const failures = tally.failures;
  return frame(
    { title: record.name, store, live: true },
    markup`<p class="kicker">Campaign, ${stateOf(sight)}</p>
<h1>${record.name}</h1>
<p>${bar(sight)} ${progressOf(sight)}${rate}, ${spokenTime(tally.total.nanos)} simulated, ${failuresText(tally)}</p>`,
    failures.length > 0 &&
      markup`<section><h2>Distinct failures</h2><table>
<thead><tr><th>runs</th><th>what</th><th>the fastest to replay</th></tr></thead>
<tbody>${failures.map(failureLine)}</tbody></table></section>`,
    markup`<section><h2>Tests</h2><table>
<thead><tr><th></th><th>system</th><th>workload</th><th>nemeses</th><th>runs</th><th>found</th></tr></thead>
<tbody>${[...specs].map(([id, spec]) => testLine(spec, tally.cells.get(id)!, record))}</tbody></table></section>`,
  );
}

function failureLine(failure: DistinctFailure): Markup {
  const { count, fastest } = failure;
  const seed = `seed ${fastest.seed}`;
  const run = fastest.run;
  return markup`<tr><td class="number">${grouped(count)}</td><td class="accent">${failureName(failure, LONGEST)}</td>
<td>${run === undefined ? seed : markup`<a href="/runs/${encodeURIComponent(run)}">${run}</a>`}</td></tr>`;
}

function testLine(spec: TestSpec, counts: CellCounts, record: CampaignSight['record']): Markup {
  const { runs, kinds } = counts;
  const good = asExpected(spec, counts, record);
  const found = [...kinds].sort((a, b) => b[1] - a[1]).map(([kind, times]) => `${grouped(times)} ${kind}`);
  const nemeses = (spec.nemeses ?? []).map(({ name }) => name).join(', ');
  const look = runs === 0 ? 'soft' : good ? 'right' : 'accent';
  return markup`<tr><td class="sign"><b class="${look}">${runs === 0 ? '-' : good ? '✓' : '✗'}</b></td>
<td class="name">${nameText([spec.system, ...(spec.bugs ?? [])].join(' with '))}</td><td>${nameText(spec.workload)}</td><td>${nemeses || 'none'}</td>
<td class="number">${grouped(runs)}</td><td class="${good ? 'soft' : 'accent'}">${cut(found.join(', '), LONGEST) || (runs > 0 && 'nothing')}</td></tr>`;
}

function bar({ record, tally }: CampaignSight): Markup | false {
  return (
    record.runs !== undefined &&
    markup`<progress value="${tally.total.runs}" max="${record.runs}"></progress>`
  );
}

function progressOf({ record, tally }: CampaignSight): string {
  const { runs } = tally.total;
  return record.runs === undefined || record.ended
    ? counted(runs, 'run')
    : `${grouped(runs)} of ${counted(record.runs, 'run')}`;
}

function stateOf({ record, last, isOpen }: CampaignSight): string {
  const when = last === undefined ? '' : `, last run ${ago(last)}`;
  return `${record.ended ? 'over' : isOpen ? 'under way' : 'interrupted'}${when}`;
}
