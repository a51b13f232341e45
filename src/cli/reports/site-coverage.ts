import { relative } from 'node:path';
import { spokenTime } from '../../cli/reports/campaign-progress.ts';
import { counted, grouped } from '../../core/text/counts.ts';
import { MILLISECOND } from '../../core/world/nanos.ts';
import { cut, nameText, wrap } from '../../report/layout.ts';
import type { Style } from '../../report/style.ts';
import type { CampaignRun } from '../../run/campaign/run-campaign.ts';
import type { SiteCoverage } from '../../run/campaign/site-tables.ts';

/** The number of untried sites that the terminal lists. */
const MAX_UNTRIED = 5;

/** A paragraph for each program whose fault sites the campaign has covered. */
export function siteCoverageReport(run: CampaignRun, style: Style): string[] {
  const byFile = new Map<string, readonly [string, SiteCoverage]>();
  for (const { resolved } of run.cells.values()) {
    const coverage = run.sites.coverageOf(resolved.spec);
    if (coverage !== undefined) byFile.set(coverage.file, [resolved.spec.system, coverage]);
  }
  return [...byFile.values()].map(([system, coverage]) => paragraph(system, coverage, run.elapsed, style));
}

function paragraph(system: string, coverage: SiteCoverage, elapsed: number, { paint, width }: Style): string {
  const { reached, crashed, trials, untried, lastNew, file } = coverage;
  const quiet = Math.floor((elapsed - lastNew) / 1_000) * 1_000;
  const headline =
    `${nameText(system)}: crashed at ${grouped(crashed)} of ${counted(reached, 'site')}, ${counted(trials, 'trial')} in all` +
    (quiet === 0 ? '' : `; no new site for ${spokenTime(quiet * MILLISECOND)}`);
  const listed = untried.slice(0, MAX_UNTRIED).map((name) => cut(`  no crash yet: ${nameText(name)}`, width));
  const more = untried.length - listed.length;
  const rest = more > 0 ? [`  and ${grouped(more)} more in ${nameText(relative('.', file))}`] : [];
  return [wrap(headline, width), ...[...listed, ...rest].map((line) => paint.dim(line))].join('\n');
}
