// The code coverage of the campaigns of the sets `coverage` and `real`.
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { grouped } from '../../src/core/text/counts.ts';
import { type PartTotals, summaryOf } from '../../src/report/coverage/summary.ts';
import { table } from '../../src/report/layout.ts';
import { readCoverage } from '../../src/store/coverage-file.ts';

interface Covered {
  readonly row: { readonly name: string };
  readonly checkout: string;
  readonly seed: number;
  readonly seconds: number;
  readonly coverage?: readonly PartTotals[] | undefined;
}

/** The totals of the only campaign in a store. Undefined if it has measured nothing. */
export function coverageIn(store: string): readonly PartTotals[] | undefined {
  const [campaign] = globSync('campaigns/*', { cwd: store });
  const report = campaign === undefined ? undefined : readCoverage(join(store, campaign));
  return report?.programs.length ? summaryOf(report).totals : undefined;
}

/** Describes the code of one part that has run, such as `1,200 of 3,000 lines (40%)`. */
export function describeCoverage(totals: readonly PartTotals[], wanted: PartTotals['part']): string {
  const shares = totals
    .filter(({ part }) => part === wanted)
    .map(({ unit, ...counts }) => {
      const [run, all] = [counts[`${unit}Run`], counts[unit]];
      return `${grouped(run)} of ${grouped(all)} ${unit} (${Math.floor((100 * run) / all)}%)`;
    });
  return shares.join(', ') || '-';
}

/** A table with a row for each campaign that has measured coverage, or '' if there is none. */
export function coverageTable(results: readonly Covered[]): string {
  const rows = results.flatMap(({ row, checkout, seed, seconds, coverage }) => {
    if (coverage === undefined) return [];
    const parts = [describeCoverage(coverage, 'server'), describeCoverage(coverage, 'libraries')];
    return [[row.name, checkout.split('/').at(-1)!, String(seed), seconds.toFixed(0), ...parts]];
  });
  return rows.length === 0
    ? ''
    : table([['campaign', 'checkout', 'seed', 'CPU s', 'server', 'libraries'], ...rows]);
}
