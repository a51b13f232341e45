// @module-tag slow
import { expect, test } from 'vitest';
import { runInThread, withoutVerdict } from '../../src/run/pool/run-in-thread.ts';

const THREAD = new URL('ending-thread.mjs', import.meta.url);
const isAll = (messages: readonly unknown[]) => messages.length === 2;

test.each([
  ['returns', 'its thread exited with code 0'],
  ['exit', 'its thread exited with code 0'],
  ['throw', '[object Object]'],
  ['null', 'null'],
  ['loop', 'never yields'],
])('a thread that ends before it has sent all messages (%s) is no pass and no hang', async (task, why) => {
  // A thread may need more than a second to start on a busy machine.
  const cpuTimeLimit = task === 'loop' ? 5_000 : 60_000;
  const { messages, end } = await runInThread(THREAD, task, isAll, { cpuTimeLimit });
  expect(messages).toEqual(['begun']);
  expect(end).toMatchObject({ how: 'died', error: { message: expect.stringContaining(why) } });
  expect(withoutVerdict('mine', 4, end)).toMatchObject({
    valid: 'unknown',
    reason: expect.stringContaining(why),
  });
});

test('a thread that has sent all messages is done, though it has left something open', async () => {
  expect(await runInThread(THREAD, 'all', isAll)).toEqual({
    messages: ['begun', 'all'],
    end: { how: 'done' },
  });
});
