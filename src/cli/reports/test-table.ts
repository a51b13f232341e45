import type { CampaignTest } from '../../core/spec/campaign/campaign.ts';
import { seedCount } from '../../core/spec/campaign/seed-plan.ts';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import { shortNemeses, shortWorkload } from '../../core/spec/short-form.ts';
import { counted, grouped } from '../../core/text/counts.ts';
import { formatModel } from '../../core/world/system-model.ts';
import { cut, sanitizeName, table } from '../../report/layout.ts';
import type { Style } from '../../report/style.ts';
import type { CampaignRun } from '../../search/campaign/run-campaign.ts';
import type { TestCounts } from '../../search/campaign/tally.ts';
import { asExpected, hasFailure } from './campaign-outcome.ts';

/** Maximum number of tests listed in the terminal. */
const MAX_TESTS = 80;

/** Formats a line for each test of a campaign file. */
export function testTable(
  { campaign, tests, tally }: CampaignRun,
  { paint, width }: Style,
  interrupted: boolean,
): string {
  const rows = [...tests].map(([id, test]) => {
    const counts = tally.tests.get(id)!;
    const isExpected = asExpected(test.resolved.spec, counts, campaign);
    return {
      resolved: test.resolved,
      counts,
      good: isExpected,
      open: isUndecided(test, counts, interrupted),
    };
  });
  // An interrupted test counts as failed only if one of its runs failed.
  const unexpected = rows.filter(
    ({ good: isExpected, counts }) => !isExpected && (!interrupted || hasFailure(counts)),
  );
  const shown = rows.length <= MAX_TESTS ? rows : unexpected.slice(0, MAX_TESTS);
  // Show the model column only if some test differs from the model that its system assumes.
  const showsModel = rows.some(
    ({ resolved }) =>
      resolved.kind === 'system' && formatModel(resolved.spec.model) !== formatModel(resolved.system.assumes),
  );
  const lines = shown.map(({ resolved, counts, good: isExpected, open }) => [
    open ? paint.dim('-') : isExpected ? paint.green('✓') : paint.red.bold('✗'),
    sanitizeName(resolved.spec.system),
    sanitizeName(resolved.spec.bugs.join(', ')) || paint.dim('none'),
    cut(shortWorkload(resolved), width / 3),
    cut(shortNemeses(resolved), width / 3),
    ...(showsModel ? [formatModel(resolved.spec.model)] : []),
    grouped(counts.runs),
    foundColumn(counts, isExpected || open, { paint, width }),
  ]);
  const columnNames = [
    '',
    'system',
    'bug',
    'workload',
    'nemesis',
    ...(showsModel ? ['model'] : []),
    'runs',
    'found',
  ];
  // Omit constant columns, but keep the workload if no other column identifies the test.
  const varies = (i: number) => lines.some((line) => line[i] !== lines[0]![i]);
  const isSetting = (i: number) => i > 0 && i < columnNames.length - 2;
  const hasVaryingColumn = columnNames.some((_, i) => isSetting(i) && varies(i));
  const isShown = (i: number) =>
    !isSetting(i) ||
    varies(i) ||
    shown.length < rows.length ||
    (!hasVaryingColumn && columnNames[i] === 'workload');
  const tableRows = [columnNames.map((name) => paint.dim(name)), ...lines].map((line) =>
    line.filter((_, i) => isShown(i)),
  );
  const omitted = rows.length - shown.length;
  const rest = omitted > 0 ? `\n${paint.dim(`and ${counted(omitted, 'test')} more`)}` : '';
  return `${lines.length === 0 ? '' : table(tableRows)}${rest}`;
}

/** Whether a test is undecided: it never ran, or was stopped before any of its runs failed. */
function isUndecided({ seeds }: CampaignTest, counts: TestCounts, interrupted: boolean): boolean {
  return !hasFailure(counts) && (counts.runs === 0 || (interrupted && counts.runs < seedCount(seeds)));
}

/** Formats the `foundColumn` column: the kinds of anomaly, most frequent first. */
function foundColumn({ runs, kinds }: TestCounts, isExpected: boolean, { paint, width }: Style): string {
  if (runs === 0 && kinds.size === 0) return paint.dim('not run');
  if (kinds.size === 0) return isExpected ? paint.dim('nothing') : paint.red('nothing');
  const text = [...kinds].sort((a, b) => b[1] - a[1]).map(([kind, n]) => (n > 1 ? `${n} ${kind}` : kind));
  const short = cut(text.join(', '), width / 2);
  return isExpected ? short : paint.red(short);
}

/** Names a test by its system, seeded bugs and workload. */
export function testName(resolved: ResolvedSpec): string {
  const { system, bugs } = resolved.spec;
  return sanitizeName([system, ...bugs, shortWorkload(resolved)].join(' '));
}
