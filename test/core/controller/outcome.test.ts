import { expect, test } from 'vitest';
import { runTest } from '../../../src/core/controller/run-test.ts';
import { UsageError } from '../../../src/core/errors/usage-error.ts';
import { limit } from '../../../src/core/generator/limits.ts';
import { repeat } from '../../../src/core/generator/operations.ts';
import type { Completion } from '../../../src/core/world/client.ts';
import { MILLISECOND, SECOND } from '../../../src/core/world/nanos.ts';
import { randomOf } from '../../../src/core/world/random.ts';
import { FakeWorld } from './fake-world.ts';

/** Runs one read, of key x, that is answered so. */
async function runRead(completion: unknown, value: unknown = null) {
  const { history } = await runTest({
    world: new FakeWorld({ invoke: () => ({ after: MILLISECOND, completion: completion as Completion }) }),
    workload: limit(1, repeat({ f: 'read', key: 'x', value })),
    finale: { next: () => 'done' },
    nemesis: null,
    ...{ concurrency: 1, rate: 10, timeLimit: SECOND, recovery: 0, settle: 0, timeout: SECOND },
    random: randomOf(1),
  });
  return history.op(1);
}

const WHO = 'read of key x by process 0 at n1';

test.each([
  [
    { type: 'ok', value: { rows: [new Map()] } },
    `${WHO} was answered with a value that cannot be stored in a history: value.rows[0]`,
  ],
  [undefined, `${WHO} ended without a type`],
  [{ type: 'okay' }, `${WHO} ended with the type "okay"`],
])(
  'what a client answers and no history can hold ends the run, and the operation is named',
  async (answer, why) => {
    await expect(runRead(answer)).rejects.toThrow(UsageError);
    await expect(runRead(answer)).rejects.toThrow(why);
  },
);

test('so does what a workload asks for', async () => {
  await expect(runRead({ type: 'ok' }, () => 1)).rejects.toThrow(
    `${WHO} was called with a value that cannot be stored`,
  );
});

test('the history has what its file will have', async () => {
  expect((await runRead({ type: 'ok', value: [Number.NaN, 7n] })).value).toEqual(['NaN', 7]);
  expect((await runRead({ type: 'ok', value: -0 })).value, 'JSON has no -0').toBe(0);
  expect((await runRead({ type: 'info', error: new Error('gone') })).error).toBe('gone');
});
