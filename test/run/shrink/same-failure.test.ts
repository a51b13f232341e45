// @module-tag slow
import { expect, test } from 'vitest';
import { firstFailureOf, matchesFailure } from '../../../src/run/shrink/shrink-run.ts';

function isSame(kind: string, first: string, second: string): boolean {
  const anomalies = [{ kind, message: 'n1 crashed once', error: first, ops: [] }];
  const failure = firstFailureOf({
    verdicts: [{ checker: 'any', valid: false, anomalies, counts: {}, vacuous: [] }],
  });
  return matchesFailure(failure, { kind, message: 'n3 crashed 3 times', error: second, ops: [] });
}

test.each([
  ['panic: bad page 7', 'panic: bad page 812', true],
  ['SIGSEGV at 0xc000ab', 'SIGSEGV at 0xdeadbeef', true],
  ['unknown member 8e9e05c5', 'unknown member 91bc3c39', true],
  ['panic: bad page 7', 'panic: log is truncated', false],
  ['bad header', 'dead header', false],
])('the crashes "%s" and "%s" are the same: %s', (first, second, expected) => {
  expect(isSame('crashed', first, second)).toBe(expected);
});

test('anomalies of checkers are compared by their kind alone', () => {
  expect(isSame('lost', '5 is gone', 'nobody has read x')).toBe(true);
});
