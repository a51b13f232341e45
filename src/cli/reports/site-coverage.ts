import { relative } from 'node:path';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { counted, grouped } from '../../core/text/counts.ts';
import { cut, sanitizeName, wrap } from '../../report/layout.ts';
import type { Style } from '../../report/style.ts';
import type { RunResult } from '../../run/pool/run-task.ts';
import { type SiteCoverage, SiteTables } from '../../search/explore/site-tables.ts';

/** Maximum number of untried fault sites that the terminal lists. */
const MAX_UNTRIED = 5;

/** Formats the coverage of fault sites by the runs of one test. Empty if they watched no sites. */
export function siteCoverageOfRuns(spec: TestSpec, results: readonly RunResult[], style: Style): string[] {
  const tables = new SiteTables();
  for (const result of results) if (result.state === 'judged' && result.sites) tables.add(spec, result.sites);
  const coverage = tables.coverageOf(spec);
  return coverage === undefined ? [] : [formatSiteCoverage(spec.system, coverage, style)];
}

/** Says at how many of a system's sites a crash was injected, and lists the next sites. */
export function formatSiteCoverage(system: string, coverage: SiteCoverage, { paint, width }: Style): string {
  const { reached, crashed, trials, untried, file } = coverage;
  const headline = `${sanitizeName(system)}: injected a kill or a power loss at ${grouped(crashed)} of ${counted(reached, 'site')}, ${counted(trials, 'trial')} in all`;
  const listed = untried
    .slice(0, MAX_UNTRIED)
    .map((name) => cut(`  not tried yet: ${sanitizeName(name)}`, width));
  const omitted = untried.length - listed.length;
  const where = file === undefined ? '' : ` in ${sanitizeName(relative('.', file))}`;
  const rest = omitted > 0 ? [`  and ${grouped(omitted)} more${where}`] : [];
  return [wrap(headline, width), ...[...listed, ...rest].map((line) => paint.dim(line))].join('\n');
}
