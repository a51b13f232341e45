import { table } from '../../src/report/layout.ts';
import { coverageTable, describeCoverage } from './coverage.ts';
import type { Judgement } from './judge.ts';
import type { Measurement } from './measure.ts';
import { bugsIn, bugTable, untriagedIn } from './real/results.ts';
import { type Row, type SetName, TUNED } from './sets.ts';
import { ETCD, EXAMPLE, HASHICORP_RAFT, PATRONI, SEAWEEDFS } from './subjects.ts';

export interface Result extends Measurement {
  readonly row: Row;
  readonly checkout: string;
  readonly seed: number;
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

const bugCount = (results: readonly Result[]): string =>
  String(results.reduce((count, result) => count + bugsIn(result).size, 0));

const FIGURES: readonly Figure[] = [
  {
    title: 'real bugs in campaigns, summed over the seeds',
    aim: '1.5 times 0.8.0',
    includes: ({ set, plain }) => set === 'real' && !plain,
    format: bugCount,
  },
  {
    title: 'distinct real bugs in the campaigns of all seeds',
    aim: '1.3 times as many with --series',
    includes: ({ set, plain }) => set === 'real' && !plain,
    format: (results) => String(new Set(results.flatMap((result) => [...bugsIn(result).keys()])).size),
  },
  {
    title: 'real bugs in plain tests',
    aim: 'campaigns show 4 of 5',
    includes: ({ plain }) => plain !== undefined,
    format: bugCount,
  },
  {
    title: 'fixed specs on HashiCorp Raft',
    aim: '0.65 of 0.8.0, in under 1 GB',
    includes: ({ set, subject }) => set === 'cost' && subject === HASHICORP_RAFT,
    format: cost,
  },
  ...Object.entries({ etcd: ETCD, SeaweedFS: SEAWEEDFS, Patroni: PATRONI }).map(
    ([name, server]): Figure => ({
      title: `fixed specs on ${name}`,
      aim: '0.8 of 0.8.0',
      includes: ({ set, subject }) => set === 'cost' && subject === server,
      format: cost,
    }),
  ),
  {
    title: 'fixed specs on the server of init server',
    aim: 'two thirds of 0.7.0',
    includes: ({ set, subject }) => set === 'cost' && subject === EXAMPLE,
    format: cost,
  },
  { title: 'time spent on repeats', aim: 'under 15%', includes: inSet('repeats'), format: repeatShare },
  {
    title: 'Raft, gossip and recovery mutants',
    aim: 'no fewer than 0.7.0',
    includes: ({ set }) => TUNED.includes(set),
    format: score,
  },
  { title: 'formerly held-out mutants', aim: 'at least 9 of 12', includes: inSet('held-out'), format: score },
  { title: 'combined mutants', aim: 'at least 7 of 10', includes: inSet('combined'), format: score },
  { title: 'mutants of the sharded store', aim: 'at least 5 of 6', includes: inSet('roles'), format: score },
  {
    title: 'mutants of upgrades and restores',
    aim: 'at least 6 of 8',
    includes: inSet('operations'),
    format: score,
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

function sum(results: readonly Result[], field: 'seconds' | 'repeatSeconds'): number {
  return results.reduce((total, result) => total + result[field]!, 0);
}

function cost(results: readonly Result[]): string {
  const peak = Math.max(...results.map(({ mb }) => mb!));
  return `${(sum(results, 'seconds') / results.length).toFixed(1)} s in ${peak} MB`;
}

function repeatShare(results: readonly Result[]): string {
  return `${Math.round((100 * sum(results, 'repeatSeconds')) / sum(results, 'seconds'))}%`;
}

function outcomeOf(result: Result): string {
  const { row, find, runs, undecided } = result;
  if (row.set === 'cost') return cost([result]);
  if (row.set === 'real') return `distinct bugs: ${bugsIn(result).size}`;
  if (row.set === 'coverage') return describeCoverage(result.coverage ?? [], 'server');
  if (row.set === 'repeats') return `${repeatShare([result])} repeats`;
  if (row.mutant === undefined) return `runs per CPU minute: ${throughput(result)}`;
  if (find !== undefined) return `found ${find.kind}`;
  return runs > undecided ? 'missed' : 'inconclusive';
}

function throughput({ runs, seconds, mb }: Result): string {
  return `${((60 * runs) / seconds).toFixed(1)} in ${mb} MB`;
}

export function describeJudgement({ run, kind, rejected }: Judgement): string {
  return `${run}: ${kind}${rejected ? `, not counted: ${rejected}` : ''}`;
}

/** The lines for a finished campaign. */
export function describeResult(result: Result): string {
  const { find, seconds, runs, undecided, others, store } = result;
  return [
    `${outcomeOf(result)}; ${Math.round(seconds)} CPU s, ${runs} runs${undecided > 0 ? ` (${undecided} without a verdict)` : ''}`,
    ...(find ? [`${find.run}: ${find.spec}`] : []),
    ...others.map(describeJudgement),
    ...untriagedIn(result).map(
      ({ run, anomalies }) => `${run}: not triaged: ${anomalies[0]?.text.slice(0, 200)}`,
    ),
    ...(store ? [`store: ${store}`] : []),
  ].join('\n    ');
}

/** The final table, with a column for each checkout. It omits sets that were not run. */
export function summarize(results: readonly Result[], checkouts: readonly string[]): string {
  const rows = FIGURES.flatMap(({ title, aim, includes, format }) => {
    const included = results.filter(({ row }) => includes(row));
    if (included.length === 0) return [];
    const budgets = [...new Set(included.map(({ row }) => (row.set === 'cost' ? '' : row.budget)))].join(
      ' or ',
    );
    const cells = checkouts.map((name) => included.filter(({ checkout }) => checkout === name));
    return [[title, budgets, ...cells.map((cell) => (cell.length > 0 ? format(cell) : 'error')), aim]];
  });
  const real = results.filter(({ row }) => row.set === 'real');
  const figures = rows.length > 0 && table([['measure', 'CPU s each', ...checkouts, 'aim'], ...rows]);
  return [real.length > 0 && bugTable(real), coverageTable(results), figures].filter(Boolean).join('\n\n');
}
