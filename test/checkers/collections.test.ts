import { expect, test } from 'vitest';
import { type CollectionModel, collections } from '../../checkers/collections/collections.ts';
import { recorded } from './other-workloads.ts';
import { check } from './story.ts';

const MODELS: CollectionModel[] = [
  'regular',
  'read-your-writes',
  'monotonic-reads',
  'monotonic-writes',
  'writes-follow-reads',
  'causal',
  'sequential',
];
const CAUSAL = ['causal', 'sequential'];
const appends = (process: number, ...steps: string[]) =>
  `${process} txn [${steps.map((step) => `[:append ${step}]`).join(' ')}]`;
const reads = (process: number, x: string, y = '') =>
  `${process} txn [[:r 0 nil] [:r 1 nil]] = [[:r 0 [${x}]] [:r 1 [${y}]]]`;

test.each<[string, string[], string[]]>([
  ['a set in any order', ['0 add 1', '0 add 2', '1 read nil = [2 1]'], []],
  ['a stale read', ['0 add 1', '1 read nil = []'], ['regular']],
  ['a missed own element', ['0 add 1', '0 read nil = []'], ['regular', 'read-your-writes', ...CAUSAL]],
  [
    'a vanishing element',
    ['0 add 1', '1 read nil = [1]', '1 read nil = []'],
    ['regular', 'monotonic-reads', ...CAUSAL],
  ],
  ['a gap', ['0 add 1', '0 add 2', '1 read nil = [2]'], ['regular', 'monotonic-writes', ...CAUSAL]],
  [
    'an effect without its cause',
    ['0 add 1', '1 read nil = [1]', '1 add 2', '2 read nil = [2]'],
    ['regular', 'writes-follow-reads', ...CAUSAL],
  ],
  ['a fork', ['0 add 1', '1 add 2', '2 read nil = [1]', '3 read nil = [2]'], ['regular', 'sequential']],
  [
    'a causal cycle',
    ['0 read nil = [2]', '0 add 1', '1 read nil = [1]', '1 add 2'],
    ['writes-follow-reads', ...CAUSAL],
  ],
  ['an invented element', ['0 add 1', '1 read nil = [1 7]'], MODELS],
  ['a duplicate', ['0 add 1', '1 read nil = [1 1]'], MODELS],
  [
    'merged concurrent appends',
    [appends(0, '0 1'), appends(1, '0 2'), reads(1, '2'), reads(1, '1 2')],
    ['regular', 'sequential'],
  ],
  ['two orders of a list', [appends(0, '0 1'), appends(1, '0 2'), reads(2, '2 1'), reads(3, '1 2')], CAUSAL],
  ['reversed appends', [appends(0, '0 1', '0 2'), reads(1, '2 1')], ['monotonic-writes', ...CAUSAL]],
  ['a fractured read', [appends(0, '0 1', '1 1'), reads(1, '1')], ['regular', ...CAUSAL]],
])('%s violates the expected models', (_, operations, violated) => {
  const history = recorded(operations);
  expect(MODELS.filter((model) => check(collections(model), history).valid === false)).toEqual(violated);
});

test('a causal counterexample is the path from the element to the read that lacks it', () => {
  const history = recorded(['0 add 1', '1 read nil = [1]', '1 add 2', '1 add 3', '2 read nil = [2 3]']);
  const [anomaly] = check(collections('causal'), history).anomalies;
  expect(anomaly!.edges!.map(({ from, kind }) => `${from} ${kind}`)).toEqual([
    '1 wr',
    '3 process',
    '7 wr',
    '9 rw',
  ]);
});
