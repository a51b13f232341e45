// @module-tag slow
import { expect, test } from 'vitest';
import { historyOf } from '../../../histories/builder.ts';
import { plainChecker } from '../../../src/debug/confirm/script/plain-checkers.ts';

/** What the short form of a checker sees in operations of a script. */
function seen(checker: string, ops: readonly object[]): string | undefined {
  const { code } = plainChecker(checker, `${checker}()`, historyOf([]));
  return new Function('ops', `${code}\nreturn ${checker}()();`)(ops);
}

const op = (f: string, [begin, end]: [number, number], asked: unknown, answer: unknown = asked) => {
  return { f, begin, end, asked, answer, ok: true };
};
const lostAnswer = (f: string, begin: number, asked: unknown) => ({ f, begin, end: begin + 1, asked });

test.each([
  ['counter', [op('add', [1, 2], 5), op('read', [3, 4], null, 4)], 'read 4 where 5 were acknowledged'],
  ['counter', [op('add', [1, 2], 5), op('add', [3, 6], -1), op('read', [4, 5], null, 4)], undefined],
  [
    'linearizable',
    [op('write', [1, 2], 1), op('write', [3, 4], 2), op('read', [5, 6], null, 1)],
    'read 1 after 2 had been written',
  ],
  [
    'linearizable',
    [lostAnswer('write', 1, 1), op('write', [3, 4], 2), op('read', [5, 6], null, 1)],
    undefined,
  ],
  [
    'linearizable',
    [1, 2, 1].map((value, i) => op('write', [2 * i, 2 * i + 1], value)).concat(op('read', [7, 8], null, 1)),
    undefined,
  ],
  [
    'setFull',
    [op('add', [1, 2], 1), op('read', [3, 4], null, [])],
    '1 was added, but is missing from the final read',
  ],
  ['setFull', [op('add', [1, 2], 1), op('remove', [3, 4], 1), op('read', [5, 6], null, [])], undefined],
  ['totalQueue', [op('enqueue', [1, 2], 1), op('dequeue', [3, 4], null)], '1 was never dequeued'],
  ['totalQueue', [op('enqueue', [1, 2], 1), op('drain', [3, 4], null, [1])], undefined],
  [
    'totalQueue',
    [op('enqueue', [1, 2], 1), lostAnswer('dequeue', 3, null), op('dequeue', [5, 6], null)],
    undefined,
  ],
  [
    'lock',
    [
      { ...op('acquire', [1, 2], null), from: 1 },
      { ...lostAnswer('acquire', 3, null), from: 2 },
    ],
    undefined,
  ],
])('%s in plain code agrees with the checker: %#', (checker, ops, found) => {
  expect(seen(checker, ops)).toBe(found);
});

test('a checker that its short form would contradict makes no script', () => {
  const added = historyOf([{ process: 0, type: 'invoke', f: 'add', value: 1, key: 'x', time: 1 }]);
  expect(() => plainChecker('counter', 'counter()', added)).toThrow('add with keys');
  expect(() => plainChecker('lock', 'lock({ fencing: true })', historyOf([]))).toThrow('with options');
});
