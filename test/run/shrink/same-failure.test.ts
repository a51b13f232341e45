// @module-tag slow
import { expect, test } from 'vitest';
import { isLike, likeFirst } from '../../../src/run/shrink/shrink-run.ts';

function isSame(kind: string, first: string, second: string): boolean {
  const anomalies = [{ kind, message: first, ops: [] }];
  const failure = likeFirst({
    verdicts: [{ checker: 'any', valid: false, anomalies, counts: {}, vacuous: [] }],
  });
  return isLike(failure, { kind, message: second, ops: [] });
}

test.each([
  ['n1 crashed once at 1.2 s: panic: bad page 7', 'n3 crashed 3 times: panic: bad page 812', true],
  ['n1 crashed once: SIGSEGV at 0xc000ab', 'n1 crashed once: SIGSEGV at 0xdeadbeef', true],
  ['n1 crashed once: unknown member 8e9e05c5', 'n1 crashed once: unknown member 91bc3c39', true],
  ['n1 crashed once: panic: bad page 7', 'n1 crashed once: panic: log is truncated', false],
  ['n1 crashed once: bad header', 'n1 crashed once: dead header', false],
])('the crashes "%s" and "%s" are the same: %s', (first, second, expected) => {
  expect(isSame('crashed', first, second)).toBe(expected);
});

test('anomalies of checkers are compared by their kind alone', () => {
  expect(isSame('lost', '5 is gone', 'nobody has read x')).toBe(true);
});
