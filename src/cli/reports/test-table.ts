import type { Validity } from '../../../checkers/checker.ts';
import { counted, grouped } from '../../core/text/counts.ts';
import { cut, sanitizeName, table } from '../../report/layout.ts';
import type { Style } from '../../report/style.ts';
import type { CampaignState, TestLabel } from '../../search/campaign/campaign-state.ts';
import { asExpected, hasFailure, isUnfinished, uncoveredTests } from './campaign-outcome.ts';

/** Maximum number of tests listed in the terminal. */
const MAX_TESTS = 80;

/** The result of one test of a campaign. */
export interface TestRow {
  readonly id: string;
  /** Whether the result is as expected. `unknown` if blind spots prevent that, and undefined if the test has not had its runs. */
  readonly valid: Validity | undefined;
  /** By column name. A column that no test needs is absent. */
  readonly settings: Readonly<Record<string, string>>;
  readonly runs: number;
  /** The kinds of anomaly, the most frequent first. */
  readonly found: string;
}

export function testRows(state: CampaignState): TestRow[] {
  const { record, tally } = state;
  const uncovered = record.expect === 'valid' ? uncoveredTests(state) : new Set();
  const showsModel = tally.specs.keys().some((id) => labelOf(state, id).hasOwnModel);
  return [...tally.specs].map(([id, spec]) => {
    const counts = tally.tests.get(id)!;
    const { workload, nemeses, model = '', seeds = Number.POSITIVE_INFINITY } = labelOf(state, id);
    const isPending = counts.runs === 0 || (isUnfinished(state) && counts.runs < seeds);
    const kinds = [...counts.kinds]
      .sort((a, b) => b[1] - a[1])
      .map(([kind, runs]) => (runs > 1 ? `${runs} ${kind}` : kind));
    const unlessFailed = isPending
      ? undefined
      : uncovered.has(id)
        ? 'unknown'
        : asExpected(spec, counts, record);
    return {
      id,
      valid: hasFailure(counts) ? asExpected(spec, counts, record) : unlessFailed,
      settings: {
        system: sanitizeName(spec.system),
        bug: sanitizeName((spec.bugs ?? []).join(', ')) || 'none',
        workload,
        nemesis: nemeses,
        ...(showsModel && { model }),
      },
      runs: counts.runs,
      found: kinds.join(', ') || (counts.runs === 0 ? 'not run' : 'nothing'),
    };
  });
}

/** Formats a line for each test of a campaign file. */
export function testTable(
  { tests }: { readonly tests: readonly TestRow[] },
  { paint, width }: Style,
): string {
  const unexpected = tests.filter(({ valid }) => valid === false || valid === 'unknown');
  const shown = tests.length <= MAX_TESTS ? tests : unexpected.slice(0, MAX_TESTS);
  const omitted = tests.length - shown.length;
  const rest = omitted > 0 ? `\n${paint.dim(`and ${counted(omitted, 'test')} more`)}` : '';
  if (shown.length === 0) return rest;
  // Omit constant columns, but keep the workload if no other column identifies the test.
  const all = Object.keys(shown[0]!.settings);
  const varying = all.filter((name) =>
    shown.some(({ settings }) => settings[name] !== shown[0]!.settings[name]),
  );
  const columns = omitted > 0 ? all : varying.length > 0 ? varying : ['workload'];
  const marks = {
    true: paint.green('✓'),
    false: paint.red.bold('✗'),
    unknown: paint.yellow('?'),
    undefined: paint.dim('-'),
  };
  const lines = shown.map(({ valid, settings, runs, found }) => [
    marks[`${valid}`],
    ...columns.map((name) =>
      ['workload', 'nemesis'].includes(name) ? cut(settings[name]!, width / 3) : settings[name]!,
    ),
    grouped(runs),
    (valid === false ? paint.red : /^(nothing|not run)$/.test(found) ? paint.dim : String)(
      cut(found, width / 2),
    ),
  ]);
  return table([['', ...columns, 'runs', 'found'].map((name) => paint.dim(name)), ...lines]) + rest;
}

/** Names a test by its system, seeded bugs and workload. */
export function testName(state: CampaignState, id: string): string {
  const { system, bugs = [] } = state.tally.specs.get(id)!;
  return sanitizeName([system, ...bugs, labelOf(state, id).workload].join(' '));
}

/** Releases up to 0.9.0 stored no labels. */
function labelOf({ facts, tally }: CampaignState, id: string): TestLabel {
  const { workload = '', nemeses = [] } = tally.specs.get(id)!;
  return facts.labels?.[id] ?? { workload, nemeses: nemeses.map(({ name }) => name).join(',') || 'none' };
}
