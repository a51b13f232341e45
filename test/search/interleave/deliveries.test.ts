import { expect, test } from 'vitest';
import type { Call } from '../../../src/core/protocols/call.ts';
import { Notifications } from '../../../src/core/protocols/postgres/notifications.ts';
import { lastingDeliveries } from '../../../src/worlds/hosts/virtual-time/interleaving/lasting-deliveries.ts';
import { PendingCall } from '../../../src/worlds/hosts/virtual-time/interleaving/pending-call.ts';
import { Receivers } from '../../../src/worlds/hosts/virtual-time/interleaving/receivers.ts';

const callOf = (text: string, more: Partial<Call> = {}): Call => ({
  text,
  pattern: text,
  effect: 'write',
  reads: [],
  writes: [],
  locks: [],
  ...more,
});

test.each([
  ['a=1 a=2', 'a=2'],
  ['a=1 a=2 a=1', 'a=1'],
  ['a=1 b=1', 'a=1 b=1'],
  ['a=1 b=1 DELETE', 'DELETE'],
  ['DELETE a=1', 'a=1'],
])('of the changes %s to one URL, %s last', (sent, lasting) => {
  const deliveries = sent.split(' ').map((content) => ({
    content,
    idempotencyKey: content,
    replaces: { resource: '/x', ...(content !== 'DELETE' && { fields: content[0]! }) },
  }));
  expect(
    lastingDeliveries(deliveries)
      .map(({ content }) => content)
      .join(' '),
  ).toBe(lasting);
});

test.each([
  ['commit', {}, 1],
  ['commit', { error: '40001' }, 0],
  ['rollback', {}, 0],
] as const)('a %s with the result %j delivers %i notifications', (transaction, result, count) => {
  const notifications = new Notifications();
  expect(
    notifications.after(callOf('SELECT pg_notify($1, $2)', { transaction: 'inside' }), { rows: 1 }),
  ).toEqual([]);
  expect(notifications.after(callOf(transaction, { transaction }), result)).toHaveLength(count);
});

test("a host's database replaces its requests only if it writes while it serves one", () => {
  const receivers = new Receivers();
  const send = (from: string, to: string, call: Call) =>
    receivers.onCall(
      new PendingCall([call], { from, to, isHttp: to !== 'db', owner: null } as never, {} as never),
      to === 'db',
    );
  send('mock', 'db', callOf('SET fixture'));
  receivers.beginTrial();
  send('api', 'mock', callOf('POST /charges'));
  expect(receivers.ofRequestsTo('mock')).toBeUndefined();
  send('mock', 'db', callOf('GET rate', { effect: 'none' }));
  expect(receivers.ofRequestsTo('mock')).toBe('unknown');
  send('mock', 'db', callOf('SET charge'));
  expect(receivers.ofRequestsTo('mock')).toBe('stored');
  expect(receivers.ofMessagesOn('db', {})).toBeUndefined();
  send('worker', 'db', callOf('LISTEN jobs'));
  expect(receivers.ofMessagesOn('db', {})).toBe('subscribed');
});
