import { expect, test } from 'vitest';
import type { Anomaly } from '../../checkers/checker.ts';
import { compare, type Signature } from '../../src/findings/compare.ts';
import { firstFailureOf } from '../../src/findings/failure.ts';

function failureWith(fields: Partial<Anomaly> & { kind: string }, checker = 'any') {
  const anomalies = [{ message: 'a message', ops: [], ...fields }];
  return firstFailureOf({ verdicts: [{ checker, valid: false, anomalies, counts: {}, vacuous: [] }] });
}

const isSameFailure = (bug: Signature, failure: Signature) => compare(bug, failure) === 'same';

function isSame(kind: string, first: string | undefined, second: string): boolean {
  return isSameFailure(failureWith({ kind, error: first }), failureWith({ kind, error: second }));
}

test.each([
  ['panic: bad page 7', 'panic: bad page 812', true],
  ['SIGSEGV at 0xc000ab', 'SIGSEGV at 0xdeadbeef', true],
  ['unknown member 8e9e05c5', 'unknown member 91bc3c39', true],
  ['panic: bad page 7', 'panic: log is truncated', false],
  ['fatal: internal error 34437', 'fatal: internal error 50853', false],
  ['bad header', 'dead header', false],
])('the crashes "%s" and "%s" are the same: %s', (first, second, expected) => {
  expect(isSame('crashed', first, second)).toBe(expected);
});

test('a crash that an old release stored without its error matches every crash', () => {
  expect(isSame('crashed', undefined, 'panic: bad page 7')).toBe(true);
});

test("a checker's anomalies are compared by kind and subtype, but not by their evidence", () => {
  expect(isSame('lost', '5 is gone', 'nobody has read x')).toBe(true);
  const [write, deletion] = ['write', 'deletion'].map((subtype) =>
    failureWith({ kind: 'watch-gap', subtype }),
  );
  expect(isSameFailure(write!, deletion!)).toBe(false);
  const lostForGood = failureWith({ kind: 'stale-read', loss: 'the write is gone' });
  expect(isSameFailure(lostForGood, failureWith({ kind: 'stale-read' }))).toBe(true);
});

test('another anomaly or checker with the same symptom matches only if just the symptom is wanted', () => {
  const lost = failureWith({ kind: 'lost' });
  const others = [failureWith({ kind: 'divergence' }), failureWith({ kind: 'lost' }, 'other')];
  expect(others.map((other) => isSameFailure(lost, other))).toEqual([false, false]);
  expect(others.map((other) => isSameFailure({ symptom: lost.symptom }, other))).toEqual([true, true]);
});
