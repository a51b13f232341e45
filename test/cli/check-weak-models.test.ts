// @module-tag slow

import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { Verdict } from '../../checkers/checker.ts';
import { temporaryFolder } from '../histories/temporary.ts';
import { momus } from './momus.ts';

const temporary = temporaryFolder();
let files = 0;

type Call = readonly [process: number, f: string, argument: string, result?: string, fields?: string];

/** Checks a history of consecutive calls, and returns the exit code followed by the kinds of its anomalies. */
async function checked(calls: readonly Call[], ...flags: string[]) {
  const file = temporary(`${files++}.edn`);
  const events = calls.flatMap(([process, f, argument, result = argument, fields = '']) =>
    [`:invoke, :value ${argument}`, `:ok, :value ${result}`].map(
      (event) => `{:type ${event}, :f :${f}, :process ${process}, :node "n${process}" ${fields}}\n`,
    ),
  );
  writeFileSync(file, events.join(''));
  const { code, out } = await momus('check', file, '--json', ...flags);
  const verdicts: Verdict[] = JSON.parse(out).verdicts;
  return [code, ...new Set(verdicts.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind)))];
}

test('diverged final reads of a set are a violation, and a blind spot if they are not marked as final', async () => {
  const history = (mark: string): Call[] => [
    [0, 'add', '1'],
    [1, 'add', '2'],
    [0, 'read', 'nil', '[1]', mark],
    [1, 'read', 'nil', '[1 2]', mark],
  ];
  expect(await checked(history(':final? true'))).toEqual([1, 'unconverged']);
  expect(await checked(history(''), '--strict')).toEqual([2]);
});

test.each([
  'causal',
  'causal-memory',
  'pram',
  'sequential',
  'session-guarantees',
  'read-your-writes',
  'regular',
  'convergence',
])('%s takes an initial value', async (checker) => {
  const history = (last: string): Call[] => [
    [0, 'read', 'nil', '0'],
    [0, 'write', '1'],
    [0, 'read', 'nil', last],
  ];
  const flags = ['--checker', checker, '--initial', '0', '--accept', 'nothing-checked=a tiny history'];
  expect(await checked(history('1'), ...flags)).toEqual([0]);
  expect((await checked(history('0'), ...flags))[0]).toBe(1);
});

test.each([[[]], [['--checker', 'causal']], [['--model', 'set']]])(
  'a set takes initial elements, with %j',
  async (flags) => {
    const history = (result: string): Call[] => [
      [0, 'add', '1'],
      [0, 'read', 'nil', result],
    ];
    expect(await checked(history('[1 7]'), ...flags, '--initial', '[7]')).toEqual([0]);
    expect(await checked(history('[1]'), ...flags, '--initial', '[7]')).toEqual([1, 'lost']);
  },
);

const APPEND: Call = [0, 'txn', '[[:append 0 1]]'];
const readOf = (list: string): Call => [1, 'txn', '[[:r 0 nil]]', `[[:r 0 ${list}]]`];

test('a list starts with its initial elements', async () => {
  expect(await checked([APPEND, readOf('[7 1]')], '--initial-keys', '{"0":[7]}')).toEqual([0]);
  expect(await checked([APPEND, readOf('[1 7]')], '--initial-keys', '{"0":[7]}')).toContain('lost');
});

test.each([1, 500])('%i malformed results hide no other anomaly', async (count) => {
  const garbage = Array.from({ length: count }, (_, i) => readOf(`"QUEUED ${i}"`));
  expect(await checked([APPEND, ...garbage, readOf('[1 1]')])).toEqual([
    1,
    'duplicate-elements',
    'malformed-result',
  ]);
});

test('a malformed first result does not change the inferred type', async () => {
  const reads = ['"BUSY"', '2', '9'].map((result): Call => [1, 'read', 'nil', result]);
  expect(await checked([[0, 'add', '2'], ...reads])).toEqual([1, 'out-of-bounds', 'malformed-result']);
});

test('the server is not blamed if no result has the right shape', async () => {
  expect(await checked([readOf('nil'), APPEND, readOf('"1"'), readOf('"1,"')])).toEqual([2]);
});

test('convergence checks counters, whose earlier reads must be numbers too', async () => {
  const history = (early: string, last: string): Call[] => [
    [1, 'read', 'nil', early],
    [0, 'add', '2'],
    [0, 'read', 'nil', '7'],
    [1, 'read', 'nil', last],
  ];
  const flags = ['--checker', 'convergence', '--initial', '5'];
  expect(await checked(history('5', '7'), ...flags)).toEqual([0]);
  expect(await checked(history('5', '5'), ...flags)).toContain('unconverged');
  expect(await checked(history('"oops"', '7'), ...flags)).toEqual([1, 'malformed-result']);
});

test('diverged final reads are a blind spot of a model that allows them', async () => {
  const history = (last: string): Call[] => [
    [0, 'write', '1'],
    [1, 'write', '2'],
    [0, 'read', 'nil', '1', ':final? true'],
    [1, 'read', 'nil', last, ':final? true'],
  ];
  expect(await checked(history('1'), '--checker', 'causal', '--strict')).toEqual([0]);
  expect(await checked(history('2'), '--checker', 'causal', '--strict')).toEqual([2]);
});

test.each([
  'read-your-writes',
  'session-guarantees',
  'causal',
  'PRAM',
  'sequential',
  'linearizable',
  'strict-serializable',
])('--checker %s selects its model for transactions', async (checker) => {
  const history = (list: string): Call[] => [APPEND, [0, 'txn', '[[:r 0 nil]]', `[[:r 0 ${list}]]`]];
  expect(await checked(history('[1]'), '--checker', checker)).toEqual([0]);
  const [code, ...kinds] = await checked(history('[]'), '--checker', checker);
  expect([code, kinds]).toEqual([1, expect.arrayContaining(['read-your-writes-violation'])]);
});

test('--model causal checks registers like the declared guarantee, and --checker causal checks CC', async () => {
  const history: Call[] = [
    [0, 'write', '1'],
    [1, 'write', '2'],
    [0, 'read', 'nil', '2'],
    [1, 'read', 'nil', '1'],
  ];
  expect(await checked(history, '--model', 'causal')).toEqual([1, 'CyclicCF']);
  expect(await checked(history, '--checker', 'causal')).toEqual([0]);
});

test.each([[[]], [['--model', 'queue']]])('--checker sequential checks a queue, with %j', async (flags) => {
  const history = (process: number): Call[] => [
    [0, 'enqueue', '1'],
    [process, 'enqueue', '2'],
    [2, 'dequeue', 'nil', '2'],
  ];
  expect(await checked(history(1), '--checker', 'sequential', ...flags)).toEqual([0]);
  expect(await checked(history(0), '--checker', 'sequential', ...flags)).toEqual([1, 'nonsequential']);
});
