import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../histories/temporary.ts';
import { momus } from './momus.ts';

const temporary = temporaryFolder();
let files = 0;

type Transaction = readonly [request: unknown[], result?: unknown[] | undefined, error?: string];

/** Checks concurrent transactions. A transaction without a result has timed out, or has ended with `error`. */
function check(transactions: readonly Transaction[], ...flags: string[]) {
  const file = temporary(`${++files}.jsonl`);
  const events = [
    ...transactions.map(([value], process) => ({ process, type: 'invoke', value })),
    ...transactions.map(([value, result, error = 'timeout'], process) =>
      result ? { process, type: 'ok', value: result } : { process, type: 'info', value, error },
    ),
  ];
  writeFileSync(
    file,
    events.map((event, time) => `${JSON.stringify({ time, f: 'txn', ...event })}\n`).join(''),
  );
  return momus('check', file, ...flags);
}

const done = (...steps: unknown[]): Transaction => [steps, steps];
const reading = (value: unknown): Transaction => [[['r', 'x', null]], [['r', 'x', value]]];

test('a history without a successful operation is unknown', async () => {
  for (const flags of [[], ['--checker', 'rw-register']])
    expect(await check([[[['w', 'x', 1]]]], ...flags)).toMatchObject({
      code: 2,
      out: expect.stringContaining('none of 1 operations ever succeeded'),
    });
});

test('--strict makes a pass with a blind spot unknown', async () => {
  const blind = [done(['w', 'x', 1]), reading(null)];
  expect(await check(blind, '--strict')).toMatchObject({
    code: 2,
    out: expect.stringContaining('strict mode allows no blind spot'),
  });
  expect((await check([done(['w', 'x', 1]), reading(1)], '--strict')).code).toBe(0);
});

test('transactions on sets are unknown, but one garbage list among the reads of a register is a violation', async () => {
  const writes = [done(['w', 'x', 7]), done(['w', 'x', 8])];
  expect(await check([...writes, reading([7, 8])])).toMatchObject({
    code: 2,
    out: expect.stringContaining('set'),
  });
  expect((await check([...writes, reading([7, 8]), reading(7)])).code).toBe(1);
});

test('an anomaly that the model allows is not presented as a violation', async () => {
  const updates = [5, 6].map((value) => done(['r', 'x', null], ['w', 'x', value]));
  const { code, out } = await check(updates, '--model', 'causal', '--accept', 'nothing-checked=two updates');
  expect([code, out]).toEqual([0, expect.stringContaining('causal allows lost-update')]);
  expect(out).not.toContain('must not');
});

test('an error that means corruption is a violation', async () => {
  const corrupt: Transaction = [[['r', 'x', null]], undefined, 'database disk image is malformed'];
  expect(await check([done(['w', 'x', 1]), reading(1), corrupt])).toMatchObject({
    code: 1,
    out: expect.stringContaining('internal-error'),
  });
});
