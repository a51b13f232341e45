// @module-tag slow
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { runInWorker } from '../../../../src/worlds/hosts/worker-process/run-in-worker.ts';

const file = fileURLToPath(new URL('endless.mjs', import.meta.url));

const failureOf = async (name: string, timeLimit?: number) => {
  const { history } = await runInWorker({ file, test: name, seed: 1, timeLimit });
  const events = Array.from({ length: history.length }, (_, i) => i);
  const failed = events.find((i) => history.fName(i) === 'test/failed');
  if (failed === undefined) return undefined;
  const { at } = history.value(failed) as { readonly at: string | null };
  return { error: history.error(failed), at, minutes: Math.round(history.time[failed]! / 60e9) };
};

test('a test that nothing can wake any more ends soon, with the line at which it waits', async () => {
  expect(await failureOf('waits for a promise')).toEqual({
    error: expect.stringContaining('waits for ever'),
    at: expect.stringMatching(/^endless\.mjs:6:/),
    minutes: 12,
  });
});

test.each([
  ['polls', 120e9, 'after 2m', 11],
  ['sleeps', undefined, 'after 1h', 15],
])(
  'a test that goes on for ever is told where it waits at its time limit (%s)',
  async (name, limit, after, line) => {
    expect(await failureOf(name, limit)).toMatchObject({
      error: expect.stringContaining(after),
      at: expect.stringMatching(new RegExp(`^endless\\.mjs:${line}:`)),
    });
  },
);

test('a test that waits for hours for what a fault ends is not ended before', async () => {
  expect(await failureOf('takes long', 30 * 3600e9)).toBeUndefined();
});

test('a test that ends by itself, but after its time limit, fails', async () => {
  const limit = 3 * 3600e9 - 5e9;
  expect(await failureOf('sleeps', limit)).toMatchObject({ error: expect.stringContaining('has not ended') });
});
