// @module-tag slow
import { expect, onTestFinished, test } from 'vitest';
import { StartError } from '../../../../src/core/errors/start-error.ts';
import { UsageError } from '../../../../src/core/errors/usage-error.ts';
import { borrow, lend } from '../../../../src/worlds/hosts/worker-process/lending.ts';
import type { Request } from '../../../../src/worlds/hosts/worker-process/protocol.ts';
import type {
  NotificationListener,
  WorkerHandle,
} from '../../../../src/worlds/hosts/worker-process/test-process.ts';

const REQUEST = { type: 'listTests', file: 'shop.test.mjs' } as const;

/** Lends a process that answers so, and notes what is done with it. */
function lent(handle: (request: Request, notify: NotificationListener) => Promise<unknown>) {
  const done: unknown[] = [];
  const loan = lend((timeZone, act) => {
    done.push(timeZone);
    return act({
      request: handle as WorkerHandle['request'],
      reply: (reply) => done.push(reply),
      kill: () => done.push('killed'),
    });
  });
  onTestFinished(loan.end);
  return { loan, done, inProcess: borrow(loan.name) };
}

test('a borrowed process has the time zone that is asked for, and reports as it does to its owner', async () => {
  const { done, inProcess } = lent(async (request, notify) => {
    notify({ type: 'message', value: request });
    notify({ type: 'message', value: Buffer.from('bytes') });
    return [];
  });
  const notifications: unknown[] = [];
  const result = await inProcess('Asia/Tokyo', (process) =>
    process.request(REQUEST, (one) => notifications.push(one)),
  );
  expect(result).toEqual([]);
  expect(notifications).toStrictEqual([
    { type: 'message', value: REQUEST },
    { type: 'message', value: Buffer.from('bytes') },
  ]);
  expect(done).toEqual(['Asia/Tokyo']);
});

test.each([new UsageError(['one', 'two']), new StartError('no server'), new Error('it ended')])(
  'its errors keep their kind and text: %s',
  async (error) => {
    const { inProcess } = lent(() => Promise.reject(error));
    const failed = await inProcess('UTC', (process) => process.request(REQUEST)).catch((thrown) => thrown);
    expect(failed).toBeInstanceOf(error.constructor);
    expect(failed).toMatchObject({ name: error.name, message: error.message });
  },
);

test('a process that is still at work ends with the loan, and an idle one lives on', async () => {
  const idle = lent(async () => []);
  await idle.inProcess('UTC', (process) => process.request(REQUEST));
  idle.loan.end();
  expect(idle.done).toEqual(['UTC']);

  const busy = lent((_, notify) => new Promise(() => notify({ type: 'message', value: 'begun' })));
  await busy.inProcess('UTC', (process) => new Promise((begun) => void process.request(REQUEST, begun)));
  busy.loan.end();
  expect(busy.done).toEqual(['UTC', 'killed']);
});
