import { expect, test } from 'vitest';
import { isObservation, isReadName } from '../../../checkers/any-run/reads.ts';

test.each(['r', 'read', 'getBalance', 'fetchOrders', 'GET', 'GET /orders', 'ListUsers', 'final-read'])(
  '%s only reads',
  (name) => {
    expect(isReadName(name)).toBe(true);
  },
);

test.each([
  'write',
  'reserve',
  'ready',
  'getAndSet',
  'GET_AND_SET',
  'fetch-add',
  'findOrCreate',
  'POST /list',
  'drain',
])('%s may write', (name) => {
  expect(isReadName(name)).toBe(false);
});

test('draining a queue shows what survived', () => {
  expect(['drain', 'read', 'enqueue'].map(isObservation)).toEqual([true, true, false]);
});
