// @module-tag slow
import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { DEFAULT_BUDGET } from '../../checkers/checker.ts';
import { runCheckers } from '../../checkers/compose.ts';
import { suitedTo } from '../../checkers/suited.ts';
import { rwRegister } from '../../checkers/transactions/rw-register.ts';
import { historyOf } from '../../histories/builder.ts';
import type { History } from '../../histories/history.ts';
import { readHistory } from '../../histories/read.ts';
import { limit } from '../../src/core/generator/limits.ts';
import { stagger } from '../../src/core/generator/pace.ts';
import { simulateGenerator } from '../../src/core/generator/simulate.ts';
import { onClients } from '../../src/core/generator/threads.ts';
import { MILLISECOND } from '../../src/core/world/nanos.ts';
import { randomOf } from '../../src/core/world/random.ts';
import { rwRegister as workload } from '../../workloads/rw-register.ts';
import { temporaryFolder } from '../histories/temporary.ts';
import { optionsFor } from '../workloads/options.ts';
import { check } from './story.ts';

/** The fields of an EDN event, besides `:index` and `:time`. */
const event = (process: number, type: string, f: string, value: string) =>
  `:process ${process}, :type :${type}, :f :${f}, :value ${value}`;

/** The two EDN events of a successful operation. */
const call = (process: number, f: string, argument: string, result = argument) => [
  event(process, 'invoke', f, argument),
  event(process, 'ok', f, result),
];

const finalRead = (process: number, result: string) =>
  call(process, 'read', 'nil', result).map((fields) => `${fields}, :final? true`);

function edn(events: readonly string[], { indexStep = 1, start = 0n } = {}): string {
  const line = (fields: string, i: number) =>
    `{:index ${i * indexStep}, :time ${start + BigInt(i) * 1_000_001n}, ${fields}}\n`;
  return events.map(line).join('');
}

type JsonCall = readonly [process: number, f: string, argument: unknown, result?: unknown, type?: string];

/** Writes operations that run in sequence as JSON Lines. */
function jsonl(calls: readonly JsonCall[], key?: string): string {
  return calls
    .flatMap(([process, f, value, result = value, type = 'ok']) => [
      { process, type: 'invoke', f, key, value },
      { process, type, f, key, value: result },
    ])
    .map((fields, i) => `${JSON.stringify({ time: 1000 * i, ...fields })}\n`)
    .join('');
}

const FILES: readonly (readonly [name: string, text: string, anomalies: readonly string[]])[] = [
  [
    "a counterexample uses the file's own indices, which have gaps",
    edn([...call(0, 'txn', '[[:append :k 5]]'), ...call(1, 'txn', '[[:r :k nil]]')], { indexStep: 7 }),
    ['G-single-item-realtime: 7 21'],
  ],
  [
    'a stale read is shown by two writes and the read',
    jsonl(
      [
        [0, 'write', 20],
        [0, 'write', 30],
        [1, 'read', null, 30],
        [2, 'read', null, 20],
      ],
      'k',
    ),
    ['stale-read: 1 3 7'],
  ],
  [
    'a write is lost, not stale, if later operations build on the older value',
    jsonl(
      [
        [0, 'write', 5],
        [0, 'write', 6],
        [1, 'read', null, 5],
        [1, 'cas', [5, 7]],
        [0, 'read', null, 7],
      ],
      'k',
    ),
    ['lost: 1 3 7'],
  ],
  [
    'each wrong total of a bank is reported with the transfers before it',
    edn([
      ...call(0, 'read', 'nil', '{0 50, 1 0, 2 0}'),
      ...call(0, 'read', 'nil', '{0 50, 1 0, 2 0}'),
      ...call(0, 'read', 'nil', '{0 50, 1 0, 2 0}'),
      event(1, 'invoke', 'transfer', '{:from 0, :to 1, :amount 3}'),
      event(2, 'invoke', 'transfer', '{:from 0, :to 2, :amount 5}'),
      event(1, 'ok', 'transfer', '{:from 0, :to 1, :amount 3}'),
      event(2, 'ok', 'transfer', '{:from 0, :to 2, :amount 5}'),
      ...call(0, 'read', 'nil', '{0 45, 1 3, 2 5}'),
      ...call(0, 'read', 'nil', '{0 45, 1 3, 2 5}'),
    ]),
    ['wrong-total: 1 8 9 11', 'wrong-total: 1 8 9 13'],
  ],
  ['a bank may have only reads', edn(call(0, 'read', 'nil', '{0 25, 1 25, 2 25}')), []],
  [
    'a cas that fails without an error did not observe a mismatch',
    jsonl([
      [0, 'write', 4],
      [0, 'cas', [4, 5], [4, 5], 'fail'],
    ]),
    [],
  ],
  [
    'values may be pairs of a key and a value',
    jsonl([
      [0, 'write', ['p', 'one']],
      [1, 'write', ['q', 'two']],
      [0, 'read', ['p', null], ['p', 'one']],
    ]),
    [],
  ],
  [
    'a cas may be a triple of a key and two values',
    `[${[
      ...call(0, 'write', '["p" "one"]'),
      ...call(1, 'write', '["q" "two"]'),
      ...call(0, 'read', '["p" nil]', '["p" "one"]'),
      ...call(1, 'cas', '["q" "two" "three"]'),
      ...call(0, 'read', '["q" nil]', '["q" "three"]'),
    ]
      .map((fields) => `{${fields}}`)
      .join('\n')}]`,
    [],
  ],
  [
    "Jepsen's sequential workload may read all subkeys",
    edn([
      ...call(0, 'write', '1'),
      ...call(0, 'write', '2'),
      ...call(1, 'read', '2', '[2 ["2_2" "2_1" "2_0"]]'),
      ...call(1, 'read', '1', '[1 ["1_2" "1_1" "1_0"]]'),
    ]),
    [],
  ],
  [
    "Jepsen's sequential workload must not skip a subkey",
    edn([
      event(0, 'invoke', 'write', '1'),
      ...call(1, 'read', '1', '[1 ["1_2" nil "1_0"]]'),
      event(0, 'ok', 'write', '1'),
      ...call(0, 'write', '2'),
    ]),
    ['monotonic-writes: 3 2'],
  ],
  [
    'a counter with final reads may be stale before them',
    edn([
      ...call(0, 'add', '7'),
      ...call(1, 'add', '-3'),
      ...call(0, 'read', 'nil', '7'),
      ...finalRead(0, '4'),
      ...finalRead(1, '4'),
    ]),
    [],
  ],
  [
    "a message is lost if a final read of Maelstrom's broadcast workload misses it",
    edn([
      ...call(0, 'broadcast', '8'),
      ...call(1, 'broadcast', '9'),
      ...finalRead(0, '[8 9]'),
      ...finalRead(1, '[9]'),
    ]),
    ['lost: 1 7'],
  ],
  [
    'a last line that may be cut inside a number is not a stale read',
    [
      ':invoke\t:write\t25',
      ':ok\t:write\t25',
      ':invoke\t:write\t2560',
      ':ok\t:write\t2560',
      ':invoke\t:read\tnil',
      ':ok\t:read\t25',
    ]
      .map((line) => `0\t${line}`)
      .join('\n'),
    [],
  ],
  [
    'a register may hold a list',
    jsonl([
      [0, 'write', ['p']],
      [0, 'write', ['p', 'q', 'r']],
      [1, 'read', null, ['p']],
    ]),
    ['stale-read: 1 3 5'],
  ],
  [
    'times may be nanoseconds since 1970',
    edn([...call(0, 'write', '6'), ...call(1, 'read', 'nil', '6')], { start: 1_800_000_000_000_000_321n }),
    [],
  ],
  [
    "reads of Jepsen's monotonic workload must agree on the order of increments",
    edn([
      ...call(0, 'inc', '0', '{0 3}'),
      event(0, 'invoke', 'inc', '0'),
      event(1, 'invoke', 'inc', '1'),
      event(2, 'invoke', 'read', 'nil'),
      event(3, 'invoke', 'read', 'nil'),
      event(0, 'ok', 'inc', '{0 4}'),
      event(1, 'ok', 'inc', '{1 7}'),
      event(2, 'ok', 'read', '{0 3, 1 7}'),
      event(3, 'ok', 'read', '{0 4, 1 6}'),
    ]),
    ['monotonic-cycle: 9 8'],
  ],
  [
    "Porcupine's operations may overlap",
    JSON.stringify([
      { ClientId: 0, Input: { op: 1, key: 'k', value: 'new' }, Call: 10, Output: { value: '' }, Return: 90 },
      { ClientId: 1, Input: { op: 0, key: 'k', value: '' }, Call: 20, Output: { value: 'new' }, Return: 70 },
      { ClientId: 2, Input: { op: 0, key: 'k', value: '' }, Call: 40, Output: { value: '' }, Return: 50 },
    ]),
    [],
  ],
];

const path = temporaryFolder();

test.each(FILES)('with the format and checkers detected, %s', async (_, text, expected) => {
  writeFileSync(path('history.txt'), text);
  const { history } = await readHistory(path('history.txt'));
  const verdicts = runCheckers(suitedTo(history)!.checkers, history, { budget: DEFAULT_BUDGET });
  const found = verdicts
    .flatMap(({ anomalies }) => anomalies)
    .map(({ kind, ops }) => `${kind}: ${ops.map((i) => history.number(i)).join(' ')}`);
  expect(found).toEqual(expected);
  expect(verdicts.every(({ valid }) => valid === true)).toBe(expected.length === 0);
});

/** Runs the rw-register workload against a serial store. One transaction in 800 has an unknown outcome. */
function serialRegisters(transactions: number): History {
  const registers = new Map<unknown, unknown>();
  const random = randomOf(1);
  const generator = stagger(MILLISECOND / 5, workload.generator(optionsFor(workload)));
  const events = simulateGenerator(onClients(limit(transactions, generator)), {
    random: randomOf('generator'),
    concurrency: 10,
    maxEvents: 2 * transactions,
    complete({ value }) {
      const seen = (value as unknown[][]).map(([f, key, written]) => {
        if (f === 'w') registers.set(key, written);
        return [f, key, registers.get(key) ?? null];
      });
      const after = random.between(0, 2 * MILLISECOND);
      return random.between(0, 800) < 1 ? { type: 'info', value, after } : { type: 'ok', value: seen, after };
    },
  });
  return historyOf(events);
}

test.each([
  [21_500, 'strict-serializable'],
  [10_000, 'snapshot-isolation'],
] as const)('%i register transactions are decided for %s', (transactions, model) => {
  const history = serialRegisters(transactions);
  expect(history.length).toBe(2 * transactions);
  expect([...history].some(({ type }) => type === 'info')).toBe(true);
  expect(check(rwRegister({ model }), history).valid).toBe(true);
});
