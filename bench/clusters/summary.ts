import { table } from '../../src/report/layout.ts';
import type { Judgement } from './judge.ts';
import type { Measurement } from './measure.ts';
import type { Row, SetName } from './sets.ts';
import { HASHICORP_RAFT } from './subjects.ts';

export interface Result extends Measurement {
  readonly row: Row;
  readonly checkout: string;
}

interface Figure {
  readonly title: string;
  readonly aim: string;
  includes(row: Row): boolean;
  format(results: readonly Result[]): string;
}

const inSet =
  (name: SetName) =>
  (row: Row): boolean =>
    row.set === name;
const score = (results: readonly Result[]): string =>
  `${results.filter(({ find }) => find).length} of ${results.length}`;

const FIGURES: readonly Figure[] = [
  { title: 'Raft mutants', aim: 'at least 10 of 11', includes: inSet('raft'), format: score },
  { title: 'gossip mutants', aim: 'at least 5 of 6', includes: inSet('gossip'), format: score },
  { title: 'held-out mutants', aim: 'at least 9 of 12', includes: inSet('held-out'), format: score },
  {
    title: 'runs per CPU minute on HashiCorp Raft',
    aim: 'twice as many as 0.6.0, in under 1 GB',
    includes: ({ set, subject }) => set === 'unmutated' && subject === HASHICORP_RAFT,
    format: (results) => results.map(throughput).join(),
  },
  {
    title: 'crash-recovery mutants',
    aim: 'all 4, in at most twice the time of 0.6.0',
    includes: inSet('recovery'),
    format: (results) =>
      `${score(results)} (${results.map(({ find }) => (find ? `${Math.round(find.seconds)} s` : 'missed')).join(', ')})`,
  },
  {
    title: 'findings on unmutated systems',
    aim: "none that is Momus's fault",
    includes: inSet('unmutated'),
    format: (results) =>
      results
        .filter(({ others }) => others.length > 0)
        .map(
          ({ row, others }) =>
            `${row.subject.name}: ${[...new Set(others.map(({ kind }) => kind))].join(', ')}`,
        )
        .join('; ') || 'none',
  },
];

function throughput({ runs, seconds, mb }: Result): string {
  return `${((60 * runs) / seconds).toFixed(1)} in ${mb} MB`;
}

export function describeJudgement({ run, kind, rejected }: Judgement): string {
  return `${run}: ${kind}${rejected ? `, not counted: ${rejected}` : ''}`;
}

/** The lines for a finished campaign. */
export function describeResult(result: Result): string {
  const { row, find, seconds, runs, undecided, others, store } = result;
  const missed = runs > undecided ? 'missed' : 'inconclusive';
  const outcome = row.mutant
    ? find
      ? `found ${find.kind}`
      : missed
    : `runs per CPU minute: ${throughput(result)}`;
  return [
    `${outcome}; ${Math.round(seconds)} CPU s, ${runs} runs${undecided > 0 ? ` (${undecided} without a verdict)` : ''}`,
    ...(find ? [`${find.run}: ${find.spec}`] : []),
    ...others.map(describeJudgement),
    `store: ${store}`,
  ].join('\n    ');
}

/** The final table, with a column for each checkout. It omits sets that were not run. */
export function summarize(results: readonly Result[], checkouts: readonly string[]): string {
  const rows = FIGURES.flatMap(({ title, aim, includes, format }) => {
    const included = results.filter(({ row }) => includes(row));
    if (included.length === 0) return [];
    const budgets = [...new Set(included.map(({ row }) => row.budget))].join(' or ');
    const cells = checkouts.map((name) => included.filter(({ checkout }) => checkout === name));
    return [[title, budgets, ...cells.map((cell) => (cell.length > 0 ? format(cell) : 'error')), aim]];
  });
  return table([['measure', 'CPU s each', ...checkouts, 'aim'], ...rows]);
}
