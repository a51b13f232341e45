import { expect, test } from 'vitest';
import { promises } from '../../../checkers/any-run/promises.ts';
import { DEFAULT_BUDGET } from '../../../checkers/checker.ts';
import { historyOf } from '../../../histories/builder.ts';

function broken(details: string) {
  const value = { promise: 'always', name: 'the page is right', held: false, details, at: 'a.mjs:1:2' };
  const told = { index: 0, time: 1e9, process: 'nemesis', type: 'info', f: 'promise', value } as const;
  return promises().check(historyOf([told]), { budget: DEFAULT_BUDGET }).anomalies[0]!;
}

test('short details of a broken promise stand in its sentence', () => {
  const { message, stack } = broken('{ seat: 1 }');
  expect(message).toBe('"the page is right" did not hold at 1 s (a.mjs:1:2): { seat: 1 }');
  expect(stack).toBeUndefined();
});

test('details of several lines have lines of their own', () => {
  const { message, stack } = broken('Expected:\n\n1 !== 2\n');
  expect(message).toBe('"the page is right" did not hold at 1 s (a.mjs:1:2)');
  expect(stack).toEqual(['Expected:', '', '1 !== 2']);
});

test('a promise that broke comes with the operations since it held last, and the values that it speaks of', () => {
  const promise = (time: number, held: boolean, more: object = {}) =>
    ({
      time,
      process: 'nemesis',
      type: 'info',
      f: 'promise',
      value: { promise: 'always', name: 'stock', held, ...more },
    }) as const;
  const buy = (time: number, type: 'invoke' | 'ok', value: string) =>
    ({ time, process: 0, type, f: 'buy', value }) as const;
  const events = [
    ...[buy(1, 'invoke', 'o-1'), buy(2, 'ok', 'o-1'), promise(2, true)],
    ...[
      buy(3, 'invoke', 'o-2'),
      buy(4, 'ok', 'o-2'),
      promise(4, false, { details: "{ order: 'o-2', left: -1, of: 3 }" }),
    ],
  ];
  const history = historyOf(events.map((event, index) => ({ index, ...event })));
  const [anomaly] = promises().check(history, { budget: DEFAULT_BUDGET }).anomalies;
  expect(anomaly).toMatchObject({ since: 2, ops: [4, 5], values: ['o-2', '-1'] });
});
