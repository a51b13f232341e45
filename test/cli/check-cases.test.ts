// @module-tag slow
import { writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { Verdict } from '../../checkers/checker.ts';
import { temporaryFolder } from '../histories/temporary.ts';
import { momus } from './momus.ts';

const temporary = temporaryFolder();

type Call = readonly [process: number, f: string, argument: unknown, result?: unknown, type?: string];

/** JSON Lines of calls that follow each other, a millisecond for each event. */
function lines(...calls: readonly Call[]): string {
  const events = calls.flatMap(([process, f, argument, result = argument, type = 'ok']) => [
    { process, type: 'invoke', f, value: argument },
    { process, type, f, value: result },
  ]);
  return events.map((event, i) => `${JSON.stringify({ time: i * 1e6, ...event })}\n`).join('');
}

async function checked(text: string, ...flags: string[]) {
  return checkedAs('history.jsonl', text, ...flags);
}

async function checkedAs(name: string, text: string, ...flags: string[]) {
  const file = temporary(name);
  writeFileSync(file, text);
  const { code, out, err } = await momus('check', file, '--json', ...flags);
  const { verdicts = [] } = (out === '' ? {} : JSON.parse(out)) as { verdicts?: Verdict[] };
  const anomalies = verdicts.flatMap((verdict) => verdict.anomalies);
  return { code, err, verdicts, kinds: anomalies.map(({ kind }) => kind), message: anomalies[0]?.message };
}

const txn = (process: number, ...micros: readonly unknown[][]): Call => [
  process,
  'txn',
  micros.map(([f, key, value]) => [f, key, String(f).startsWith('r') ? null : value]),
  micros,
];

describe('locks with fencing tokens', () => {
  const twoHolders = (grant: (token: number) => unknown) =>
    lines(
      [0, 'acquire', null, grant(1)],
      [0, 'write', { token: 1, value: 1 }, { after: 0 }],
      [1, 'acquire', null, grant(2)],
      [0, 'release', 1, null],
      [1, 'release', 2, null],
    );

  test('two holders within a lease violate mutual exclusion', async () => {
    expect(await checked(twoHolders((token) => ({ token, lease: 2e8 })))).toMatchObject({
      code: 1,
      kinds: ['mutual-exclusion'],
    });
  });

  test('without stated leases two holders are unknown, and both readings are named', async () => {
    const { code, verdicts } = await checked(twoHolders((token) => ({ token })));
    expect(code).toBe(2);
    expect(verdicts.find(({ valid }) => valid === 'unknown')?.reason).toMatch(
      /--checker lock .*--checker lock-fencing/,
    );
  });

  test('tokens are checked although nobody writes', async () => {
    const grant = { token: 1, lease: 2e8 };
    const { kinds } = await checked(
      lines([0, 'acquire', null, grant], [0, 'release', 1], [1, 'acquire', null, grant]),
    );
    expect(kinds).toEqual(['repeated-token']);
  });
});

test.each<[string, Call[]]>([
  ['garbage-read', [txn(0, ['w', 'a', 1]), txn(1, ['r', 'a', 99], ['r', 'b', null])]],
  ['garbage-read', [txn(0, ['w', 'a', 1]), txn(1, ['r', 'a', 1], ['r', 'b', 1])]],
  ['G1a', [[0, 'txn', [['w', 'a', 1]], undefined, 'fail'], txn(1, ['r', 'a', 1])]],
  ['future-read', [txn(1, ['r', 'a', 1]), txn(0, ['w', 'a', 1])]],
])('long-fork finds %s', async (kind, calls) => {
  expect(await checked(lines(...calls), '--checker', 'long-fork')).toMatchObject({ code: 1, kinds: [kind] });
});

test.each<[string, Call]>([
  ['a drain', [0, 'drain', null, 'exhausted']],
  ['a drain', [0, 'drain', null, 'empty']],
  ['a dequeue', [0, 'dequeue', null, 'empty']],
  ['a failed dequeue', [0, 'dequeue', null, 'exhausted', 'fail']],
])('%s with a marker for the empty queue shows that an element is lost', async (_, empty) => {
  const { code, kinds } = await checked(lines([0, 'enqueue', 1], empty));
  expect({ code, isLost: kinds.includes('lost') }).toEqual({ code: 1, isLost: true });
  expect((await checked(lines([0, 'enqueue', 1], [0, 'dequeue', null, 1], empty))).code).toBe(0);
});

test('a marker that was enqueued is an element', async () => {
  const history = lines([0, 'enqueue', 'empty'], [0, 'dequeue', null, 'empty']);
  expect((await checked(history, '--accept', 'nothing-checked=a tiny history')).code).toBe(0);
});

describe('initial values', () => {
  const counted = (first: unknown, second: unknown) =>
    lines([0, 'read', null, first], [0, 'add', 2], [1, 'read', null, second]);

  test.each([[[]], [['--initial', '0']], [['--model', 'counter']], [['--checker', 'pn-counter']]])(
    'a counter reads null before the first add, but not after it: %j',
    async (flags) => {
      expect((await checked(counted(null, 2), ...flags)).code).toBe(0);
      expect((await checked(counted(0, null), ...flags)).code).toBe(1);
    },
  );

  test.each([[[]], [['--model', 'counter']], [['--checker', 'counter']], [['--checker', 'pn-counter']]])(
    'a counter starts at --initial: %j',
    async (flags) => {
      expect((await checked(counted(5, 7), ...flags)).code).toBe(1);
      expect((await checked(counted(5, 7), ...flags, '--initial', '5')).code).toBe(0);
    },
  );

  test.each([
    ['--initial', '0'],
    ['--initial-keys', '{"x":0,"y":0}'],
  ])('a multi-register takes %s', async (...flags) => {
    const history = lines(
      txn(0, ['read', 'x', 0], ['read', 'y', 0]),
      txn(1, ['write', 'x', 3]),
      txn(0, ['read', 'x', 3], ['read', 'y', 0]),
    );
    expect((await checked(history)).code).toBe(1);
    expect((await checked(history, ...flags)).code).toBe(0);
  });

  test('a model that would ignore --initial rejects it', async () => {
    const { code, err } = await checked(lines([0, 'enqueue', 1]), '--model', 'queue', '--initial', '[7]');
    expect(code).toBe(64);
    expect(err).toContain('--initial: a queue cannot start with [7]');
  });
});

describe('read uncommitted', () => {
  const interleaved = (type: string) =>
    lines(txn(0, ['append', 'a', 10], ['r', 'a', [20, 10, 30]]), [
      1,
      'txn',
      [
        ['append', 'a', 20],
        ['append', 'a', 30],
      ],
      undefined,
      type,
    ]);
  const seen = lines(txn(0, ['append', 'a', 10], ['r', 'a', [20, 10]]), [
    0,
    'txn',
    [
      ['append', 'a', 20],
      ['append', 'a', 30],
    ],
    undefined,
    'info',
  ]);

  test.each(['read-uncommitted', 'strong-read-uncommitted'])(
    'under %s an indeterminate transaction may have aborted',
    async (model) => {
      expect((await checked(seen, '--model', model)).code).toBe(0);
      expect((await checked(interleaved('info'), '--model', model)).code).toBe(0);
    },
  );

  test('a committed transaction still makes G0, and read committed forbids both', async () => {
    expect((await checked(interleaved('ok'), '--model', 'read-uncommitted')).kinds).toContain('G0');
    expect((await checked(seen, '--model', 'read-committed')).code).toBe(1);
  });
});

test('an acknowledged append that no read shows is named with the read that lacks it', async () => {
  const appends = [1, 2, 3].map((element) => txn(element, ['append', 'a', element]));
  const { message } = await checked(lines(...appends, txn(0, ['r', 'a', [1, 3]])));
  expect(message).toContain("T7 read a = [1, 3], which includes T5's append of 3 but not T3's append of 2");
});

test('the content of a file decides its format where the name is wrong', async () => {
  const text = '0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n1\t:invoke\t:read\tnil\n1\t:ok\t:read\tnil\n';
  for (const name of ['text.edn', 'text.jsonl']) expect((await checkedAs(name, text)).code).toBe(1);
  expect((await checkedAs('plume.edn', 'w(1,1,1,1)\nr(1,1,2,2)\n')).code).toBe(0);
  const { code, err } = await checkedAs('other.edn', 'write 1\nread 1\n');
  expect(code).toBe(64);
  expect(err).toContain('--format');
});
