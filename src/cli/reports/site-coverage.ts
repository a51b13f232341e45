import { relative } from 'node:path';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { counted, grouped } from '../../core/text/counts.ts';
import { isOfRecovery } from '../../core/world/recovery-steps.ts';
import { cut, sanitizeName, wrap } from '../../report/layout.ts';
import type { Style } from '../../report/style.ts';
import type { RunResult } from '../../run/pool/run-task.ts';
import { type SiteCoverage, SiteTables } from '../../search/explore/site-tables.ts';

/** Maximum number of untried fault sites that the terminal lists. */
const MAX_UNTRIED = 5;

/** Formats the steps of recoveries that the runs of one test have tried and, if `showsSites`, their fault sites. Empty if they have neither. */
export function siteCoverageOfRuns(
  spec: TestSpec,
  results: readonly RunResult[],
  showsSites: boolean | undefined,
  style: Style,
): string[] {
  const tables = new SiteTables();
  for (const result of results)
    if (result.state === 'judged' && result.sites)
      tables.add(
        spec,
        result.sites.filter(({ site }) => showsSites || isOfRecovery(site)),
      );
  const coverage = tables.coverageOf(spec);
  return coverage === undefined ? [] : [formatSiteCoverage(spec.system, coverage, style)];
}

/** Says at how many of a system's sites and steps of recoveries a fault was injected, and lists the next sites. */
export function siteLines(system: string, coverage: SiteCoverage): string[] {
  const { reached, crashed, trials, untried, file, steps } = coverage;
  const headline = `${sanitizeName(system)}: injected a kill or a power loss at ${grouped(crashed)} of ${counted(reached, 'site')}, ${counted(trials, 'trial')} in all`;
  const listed = untried.slice(0, MAX_UNTRIED).map((name) => `  not tried yet: ${sanitizeName(name)}`);
  const omitted = untried.length - listed.length;
  const where = file === undefined ? '' : ` in ${sanitizeName(relative('.', file))}`;
  const rest = omitted > 0 ? [`  and ${grouped(omitted)} more${where}`] : [];
  return [
    ...(steps === undefined ? [] : [`${sanitizeName(system)}: injected a fault at ${describeSteps(steps)}`]),
    ...(reached === 0 ? [] : [headline, ...listed, ...rest]),
  ];
}

export function formatSiteCoverage(system: string, coverage: SiteCoverage, { paint, width }: Style): string {
  return siteLines(system, coverage)
    .map((line) => (line.startsWith(' ') ? paint.dim(cut(line, width)) : wrap(line, width)))
    .join('\n');
}

/** Such as `214 of 260 steps of 6 recoveries`. */
export function describeSteps({ tried, reached, recoveries }: NonNullable<SiteCoverage['steps']>): string {
  return `${grouped(tried)} of ${counted(reached, 'step')} of ${counted(recoveries, 'recovery')}`;
}
