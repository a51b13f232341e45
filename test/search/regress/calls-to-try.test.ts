import { expect, test } from 'vitest';
import { callPattern } from '../../../src/core/world/call-pattern.ts';
import { callsToTry } from '../../../src/search/regress/calls-to-try.ts';

test.each([
  ['POST /orders/17?token=abc', 'POST /orders/# to db'],
  ["insert into users values ('ann', 7)", 'insert into users values (#, #) to db'],
])('the pattern of %s has no values', (request, pattern) => {
  expect(callPattern({ to: 'db', request })).toBe(pattern);
});

test('a frequent call is tried after each of its predecessors', () => {
  const frequent = Array.from({ length: 50 }, () => ['update a to db', 'COMMIT to db']).flat();
  const { aims } = callsToTry(
    [[...frequent, 'update b to db', 'COMMIT to db']],
    [{ call: 'COMMIT to db' }],
    2,
  );
  expect(aims).toEqual([1, 51].map((nth) => ({ on: 'call', call: 'COMMIT to db', nth })));
});

test.each([
  ['INSERT INTO orders VALUES (#) ON CONFLICT DO NOTHING to db', undefined],
  ['insert into visits values (#) to db', expect.stringContaining('is gone')],
  ['insert into orders values (#) to archive', expect.stringContaining('is gone')],
])('a saved insertion of an order is gone unless %s has replaced it', (call, doubt) => {
  const saved = [{ call: 'insert into orders values (#) to db' }];
  expect(callsToTry([[call]], saved, 5)).toEqual({ aims: [{ on: 'call', call, nth: 1 }], doubt });
});

test('a fault that has only a number is not tested if there are no calls, or too many', () => {
  expect(callsToTry([[]], undefined, 5).doubt).toContain('makes no calls');
  const many = Array.from({ length: 201 }, (_, i) => `GET /${i} to db`);
  expect(callsToTry([many], undefined, 5).doubt).toContain('more than 200');
});
