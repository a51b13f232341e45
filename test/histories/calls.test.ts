import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { DEFAULT_BUDGET } from '../../checkers/checker.ts';
import { linearizable } from '../../checkers/linearizable/linearizable.ts';
import { separateConcurrentCalls } from '../../histories/concurrent-calls.ts';
import { readHistory } from '../../histories/read.ts';
import { temporaryFolder } from './temporary.ts';

const path = temporaryFolder();

/** `[process, type, f, value]`, one a line. */
type Line = readonly [process: number | 'nemesis', type: string, f: string, value?: unknown];

async function read(lines: readonly Line[], processes: 'sequential' | 'any' = 'sequential') {
  const file = path('h.jsonl');
  const text = lines.map(([process, type, f, value = null], i) =>
    JSON.stringify({ time: i, process, type, f, value }),
  );
  writeFileSync(file, `${text.join('\n')}\n`);
  return (await readHistory(file, { processes })).history;
}

async function refusalOf(...lines: Line[]): Promise<string> {
  const error = await read(lines).then(
    () => undefined,
    (thrown: Error) => thrown.message.replace(path('h.jsonl'), 'h.jsonl'),
  );
  return error ?? 'none';
}

const twoOpenReads: readonly Line[] = [
  [0, 'invoke', 'write', 1],
  [0, 'ok', 'write', 1],
  [1, 'invoke', 'read'],
  [1, 'invoke', 'read'],
  [1, 'ok', 'read', 1],
  [1, 'ok', 'read', null],
];

test('a process that calls while its call is open is refused with both lines', async () => {
  expect(await refusalOf(...twoOpenReads)).toMatch(
    /^h\.jsonl:4: process 1 calls read, but its read on line 3 is still open;.*--concurrent-processes/,
  );
});

test('a completion that no call of its process precedes is refused with its line', async () => {
  expect(await refusalOf([0, 'invoke', 'read'], [0, 'ok', 'read', 1], [0, 'ok', 'read', 2])).toMatch(
    /^h\.jsonl:3: process 0 completes read, but no call is open;/,
  );
  expect(await refusalOf([1, 'ok', 'write', 1], [1, 'ok', 'write', 2], [0, 'invoke', 'read'])).toMatch(
    /^h\.jsonl:2: process 1/,
  );
  expect(await refusalOf([1, 'invoke', 'write', 1], [1, 'ok', 'read', 1])).toMatch(
    /^h\.jsonl:2: process 1 completes read, but its open call is the write on line 1;/,
  );
  expect(
    await refusalOf([1, 'info', 'write', 1], [1, 'info', 'write', 1], [0, 'invoke', 'write', 2]),
  ).toMatch(/^h\.jsonl:2: /);
});

test('notes of the nemesis and of clients, and histories of nothing but completions, are read', async () => {
  expect(
    await refusalOf(
      ['nemesis', 'info', 'start'],
      ['nemesis', 'invoke', 'a'],
      ['nemesis', 'invoke', 'b'],
      [0, 'info', 'connected'],
      [0, 'invoke', 'read'],
    ),
  ).toBe('none');
  expect(await refusalOf([0, 'ok', 'txn', []], [0, 'ok', 'txn', []], [1, 'fail', 'txn', []])).toBe('none');
});

test('calls that were made before a history begins count from its first event on', async () => {
  const isValid = async (...lines: Line[]) =>
    linearizable().check(await read(lines), { budget: DEFAULT_BUDGET }).valid;
  const reads = (...values: number[]): Line[] =>
    values.flatMap((value): Line[] => [
      [0, 'invoke', 'read'],
      [0, 'ok', 'read', value],
    ]);
  expect(await isValid([1, 'ok', 'write', 1], ...reads(1, 1))).toBe(true);
  expect(await isValid([0, 'ok', 'read', 1], [1, 'ok', 'write', 2], ...reads(2))).toBe(true);
  expect(await isValid(...reads(1), [1, 'ok', 'write', 1], [2, 'ok', 'read', 1], ...reads(1))).toBe(true);
  const write: Line = [3, 'invoke', 'write', 3];
  expect(await isValid(write, ...reads(1), [1, 'info', 'write', 1], [2, 'info', 'write', 2])).toBe(true);
  expect(await isValid([1, 'fail', 'write', 1], ...reads(1))).toBe(false);
  expect(await isValid(...reads(1), [1, 'ok', 'write', 1], [1, 'invoke', 'write', 2], ...reads(2, 1))).toBe(
    false,
  );
});

const judge = async (...lines: Line[]) =>
  linearizable().check(separateConcurrentCalls(await read(lines, 'any'), 'h.jsonl'), {
    budget: DEFAULT_BUDGET,
  }).valid;

test('with a process for each call, concurrent calls of one client are judged', async () => {
  expect(await judge(...twoOpenReads)).toBe(false);
  expect(await judge([1, 'info', 'connected'], ...twoOpenReads)).toBe(false);
  expect(await judge(...twoOpenReads.slice(0, 5), [1, 'ok', 'read', 1])).toBe(true);
});

test('completions find the calls that have their values', async () => {
  const writes: readonly Line[] = [
    [0, 'invoke', 'write', 1],
    [0, 'invoke', 'write', 2],
    [0, 'ok', 'write', 2],
    [1, 'invoke', 'read'],
    [1, 'ok', 'read', 2],
  ];
  expect(await judge(...writes, [1, 'invoke', 'read'], [1, 'ok', 'read', 1])).toBe(true);
  expect(await judge(...writes, [1, 'invoke', 'read'], [1, 'ok', 'read', null])).toBe(false);
  await expect(judge(...writes.slice(0, 2), [0, 'ok', 'write', null])).rejects.toThrow(
    'h.jsonl: event 2: process 0 completes write, but has several open calls that could match',
  );
});

test('of two reads that can not be told apart, neither is taken to have begun after a write that the other may have missed', async () => {
  const reads = async (...answers: number[]) =>
    judge(
      [0, 'invoke', 'write', 1],
      [0, 'ok', 'write', 1],
      [1, 'invoke', 'read'],
      [0, 'invoke', 'write', 2],
      [0, 'ok', 'write', 2],
      [1, 'invoke', 'read'],
      ...answers.map((value): Line => [1, 'ok', 'read', value]),
    );
  expect(await reads(1, 2)).toBe(true);
  expect(await reads(2, 1)).toBe(true);
});

test('a completion with another key than its invocation is reported', async () => {
  const readPair = (invoked: object, completed: object, tuples?: boolean) => {
    const events = [
      { type: 'invoke', ...invoked },
      { type: 'ok', ...completed },
    ];
    writeFileSync(
      path('keys.jsonl'),
      events.map((event, time) => `${JSON.stringify({ time, process: 0, f: 'read', ...event })}\n`).join(''),
    );
    return readHistory(path('keys.jsonl'), tuples ? { tuples } : {});
  };
  await expect(readPair({ key: 'X' }, { key: 'x' })).rejects.toThrow(
    'completes read with the key "x", but its invocation on line 1 has the key "X"',
  );
  expect((await readPair({ key: 'x' }, {})).warnings).toEqual([]);
  for (const tuples of [true, undefined])
    expect((await readPair({ value: ['X', null] }, { value: ['x', 1] }, tuples)).warnings).toEqual([
      { message: expect.stringContaining('event 1 has the key "x", but its invocation has the key "X"') },
    ]);
});
