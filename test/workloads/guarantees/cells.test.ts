import { expect, test } from 'vitest';
import { DEFAULT_BUDGET } from '../../../checkers/checker.ts';
import { runCheckers } from '../../../checkers/compose.ts';
import { sequential } from '../../../checkers/sequential/sequential.ts';
import type { Guarantee } from '../../../src/index.ts';
import { checkersFor } from '../../../workloads/guarantees/checkers-for.ts';
import { GUARANTEE_TABLE } from '../../../workloads/guarantees/table.ts';
import { historyWith, type StoryOp } from '../../checkers/story.ts';
import { type TableWorkload, validityUnder } from './random-histories.ts';

function anomalies(workload: TableWorkload, guarantees: Guarantee[], ...ops: StoryOp[]) {
  const checkers = checkersFor(workload, { guarantees, inTime: [] });
  return runCheckers(checkers, historyWith(...ops), { budget: DEFAULT_BUDGET }).flatMap(
    (verdict) => verdict.anomalies,
  );
}

const kinds = (...input: Parameters<typeof anomalies>) => [
  ...new Set(anomalies(...input).map(({ kind }) => kind)),
];
const cellsOf = (workload: TableWorkload) => Object.keys(GUARANTEE_TABLE[workload].cells) as Guarantee[];
const add = (process: number, argument: number): StoryOp => ({ process, f: 'add', argument });
const read = (process: number, result: unknown): StoryOp => ({ process, f: 'read', result });
const write = (process: number, argument: number): StoryOp => ({ process, f: 'write', argument });
const failedCas = (process: number, from: unknown, error = 'mismatch'): StoryOp => ({
  process,
  f: 'cas',
  argument: [from, 99],
  outcome: 'fail',
  error,
});
const SLOW = { from: 1, to: 100 };

test('a set that is read shard by shard is not linearizable', () => {
  expect(
    anomalies('set', ['linearizable'], add(0, 1), add(1, 2), { ...read(2, [2]), ...SLOW }),
  ).toMatchObject([
    { kind: 'nonlinearizable', message: expect.stringContaining('contains 2 but not 1, although') },
  ]);
  const concurrent = [add(0, 1), add(1, 2), read(2, [1]), read(3, [2])].map((op) => ({ ...op, ...SLOW }));
  expect(anomalies('set', ['linearizable'], ...concurrent)).toMatchObject([
    { kind: 'nonlinearizable', message: expect.stringContaining('cannot have been in both states') },
  ]);
});

test('a scan may miss a concurrent add under linearizable-elements, but no earlier one', () => {
  const adds = [add(0, 1), add(1, 2)];
  expect(kinds('set', ['linearizable-elements'], ...adds, { ...read(2, [2]), ...SLOW })).toEqual([]);
  expect(kinds('set', ['linearizable-elements'], ...adds, read(2, [2]))).toEqual(['lost']);
});

test.each(['sequential', 'causal', 'monotonic-reads'] as const)(
  'under %s, a read on another node may be stale, but must return a written value',
  (claim) => {
    const ops = [write(0, 1), read(0, 1)].map((op) => ({ ...op, node: 'n1' }));
    expect(kinds('register', [claim], ...ops, { ...read(0, null), node: 'n2' })).toEqual([]);
    expect(kinds('register', [claim], ...ops, { ...read(0, 7), node: 'n2' }).join()).toContain('ThinAirRead');
  },
);

test('declaring eventual consistency too does not hide that an element vanished', () => {
  const ops = [
    { ...add(0, 1), ...SLOW, outcome: 'info' } as const,
    read(1, [1]),
    { ...read(2, []), from: 200 },
  ];
  expect(kinds('set', ['causal', 'eventual'], ...ops)).toEqual(['lost']);
});

test.each([-1e6, 3, 8, 2.5])(
  'every claim rejects a counter that reads %d before its final value',
  (value) => {
    const ops = [
      { ...add(0, 2), ...SLOW },
      { ...add(1, 5), ...SLOW },
      read(2, value),
      { ...read(2, 7), from: 200 },
    ];
    for (const claims of [[], ...GUARANTEE_TABLE.counter.applies.map((name) => [name])])
      expect(kinds('counter', claims, ...ops).join(), `${claims}`).toMatch(/out-of-bounds|nonlinearizable/);
  },
);

test('a counter with too many possible sums is still bounded, but not fully checked', () => {
  const adds = Array.from({ length: 12 }, (_, i) => add(0, 3 ** i));
  const validity = (value: number) =>
    validityUnder('counter', ['eventual'], historyWith(...adds, read(1, value), add(0, 1)));
  expect([validity(4), validity(3 ** 12)]).toEqual(['undecided', false]);
});

test('a stale read may round fractional adds differently', () => {
  expect(kinds('counter', [], add(0, 0.3), add(1, 0.2), add(2, 0.1), read(3, 0.1 + 0.2 + 0.3))).toEqual([]);
});

test('after a mismatch has shown a write, the session must not read the initial value', () => {
  const ops = (error: string) => [write(0, 1), failedCas(1, null, error), read(1, null)];
  for (const claim of ['sequential', 'causal', 'monotonic-reads'] as const) {
    expect(
      anomalies('register', [claim], ...ops('mismatch')).map((anomaly) => anomaly.ops.toSorted()),
    ).toEqual([[1, 3, 5]]);
    expect(kinds('register', [claim], ...ops('conflict'))).toEqual([]);
  }
});

test.each(cellsOf('register'))(
  '%s rejects a mismatch before the first write, but no other failure',
  (claim) => {
    const ops = (error: string) => [failedCas(0, null, error), write(0, 1), read(0, 1)];
    expect(kinds('register', [claim], ...ops('mismatch'))).toEqual(['false-mismatch']);
    expect(kinds('register', [claim], ...ops('unconfirmed-mismatch'))).toEqual([]);
  },
);

test('mismatches that exhaust the budget leave the guarantee undecided', () => {
  const history = historyWith(write(0, 1), failedCas(1, null), read(1, null));
  expect(sequential().check(history, { budget: { ...DEFAULT_BUDGET, steps: 100 } })).toMatchObject({
    details: { isUndecided: true },
    notes: [expect.stringContaining('a false mismatch could go unnoticed')],
  });
});

test.each([
  ['rw-register', 'w', 1],
  ['long-fork', 'w', 1],
  ['append', 'append', [1]],
  ['sql', 'append', [1]],
] as const)('a completion of %s must repeat the steps of its invocation', (workload, f, value) => {
  const [get, put] = [
    ['r', 0, null],
    [f, 0, 1],
  ];
  const others: StoryOp[] = [
    {
      process: 1,
      f: 'txn',
      argument: [
        [f, 1, 1],
        [f, 2, 1],
      ],
      result: [
        [f, 2, 1],
        [f, 1, 1],
      ],
    },
    { process: 1, f: 'txn', argument: [['r', 1, null]], result: [['r', 1, value]] },
  ];
  for (const claim of cellsOf(workload)) {
    const kindsWith = (result: unknown) =>
      kinds(workload, [claim], { process: 0, f: 'txn', argument: [get, put], result }, ...others);
    expect(kindsWith([get, put]), claim).toEqual([]);
    for (const result of [
      [get],
      [put],
      [],
      [put, get],
      [get, [f, 0, 2]],
      [get, [f, 3, 1]],
      [get, put, [f, 3, 1]],
    ])
      expect(kindsWith(result), `${claim} ${result}`).toContain('malformed-result');
  }
});
