import assert from 'node:assert/strict';
import { expect, test } from 'vitest';
import { DEFAULT_BUDGET } from '../../../checkers/checker.ts';
import { runChecker } from '../../../checkers/compose.ts';
import { linearizable, sequential } from '../../../checkers/index.ts';
import { historyWith } from '../story.ts';

const seat = (reject: (result: unknown, expected: string) => void) => ({
  init: () => 0,
  step(sold: number, { result }: { result: unknown }) {
    reject(result, sold === 0 ? 'yours' : 'taken');
    return 1;
  },
});

const verdictOf = (checker: Parameters<typeof runChecker>[0], ...results: string[]) =>
  runChecker(checker, historyWith(...results.map((result, process) => ({ process, f: 'reserve', result }))), {
    budget: DEFAULT_BUDGET,
  });

test.each([
  ['linearizable with assert', linearizable({ model: seat(assert.equal) })],
  ['sequential with expect', sequential({ model: seat((a, b) => expect(a).toBe(b)) })],
  ['linearizable with equal', linearizable({ model: { ...seat(assert.equal), equal: Object.is } })],
])('a failed assertion rejects a result: %s', (_, checker) => {
  expect(verdictOf(checker, 'yours', 'taken')).toMatchObject({ valid: true, vacuous: [] });
  expect(verdictOf(checker, 'yours', 'yours').valid).toBe(false);
});

test('any other exception says what to return', () => {
  const model = seat((result, expected) => {
    if (result !== expected) throw new Error('wrong');
  });
  expect(verdictOf(linearizable({ model }), 'yours', 'yours')).toMatchObject({
    valid: 'unknown',
    reason: expect.stringContaining('to reject a result, return undefined instead of throwing'),
  });
});
