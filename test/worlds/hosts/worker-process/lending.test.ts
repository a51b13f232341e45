import { expect, onTestFinished, test } from 'vitest';
import { StartError } from '../../../../src/core/errors/start-error.ts';
import { UsageError } from '../../../../src/core/errors/usage-error.ts';
import { borrow, lend } from '../../../../src/worlds/hosts/worker-process/lending.ts';
import type { AskedProcess } from '../../../../src/worlds/hosts/worker-process/test-process.ts';

const QUESTION = { declaredIn: 'shop.test.mjs' };

/** Lends a process that answers so, and notes what is done with it. */
function lent(ask: AskedProcess['ask']) {
  const done: unknown[] = [];
  const loan = lend((timeZone, act) => {
    done.push(timeZone);
    return act({ ask, reply: (reply) => done.push(reply), kill: () => done.push('killed') });
  });
  onTestFinished(loan.end);
  return { loan, done, inProcess: borrow(loan.name) };
}

test('a borrowed process has the time zone that is asked for, and reports as it does to its owner', async () => {
  const { done, inProcess } = lent(async (question, onNews) => {
    onNews!({ said: question });
    onNews!({ said: Buffer.from('bytes') });
    return { declared: [] };
  });
  const news: unknown[] = [];
  const answer = await inProcess('Asia/Tokyo', (process) => process.ask(QUESTION, (one) => news.push(one)));
  expect(answer).toEqual({ declared: [] });
  expect(news).toStrictEqual([{ said: QUESTION }, { said: Buffer.from('bytes') }]);
  expect(done).toEqual(['Asia/Tokyo']);
});

test.each([new UsageError(['one', 'two']), new StartError('no server'), new Error('it ended')])(
  'its errors keep their kind and text: %s',
  async (error) => {
    const { inProcess } = lent(() => Promise.reject(error));
    const failed = await inProcess('UTC', (process) => process.ask(QUESTION)).catch((thrown) => thrown);
    expect(failed).toBeInstanceOf(error.constructor);
    expect(failed).toMatchObject({ name: error.name, message: error.message });
  },
);

test('a process that is still at work ends with the loan, and an idle one lives on', async () => {
  const idle = lent(async () => ({ declared: [] }));
  await idle.inProcess('UTC', (process) => process.ask(QUESTION));
  idle.loan.end();
  expect(idle.done).toEqual(['UTC']);

  const busy = lent((_, onNews) => new Promise(() => onNews!({ said: 'begun' })));
  await busy.inProcess('UTC', (process) => new Promise((begun) => void process.ask(QUESTION, begun)));
  busy.loan.end();
  expect(busy.done).toEqual(['UTC', 'killed']);
});
