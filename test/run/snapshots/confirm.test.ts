// @module-tag slow
import { expect, test } from 'vitest';
import type { Validity } from '../../../checkers/checker.ts';
import { confirmedOutcome } from '../../../src/run/snapshots/confirm.ts';

function outcome(valid: Validity, fingerprint: string) {
  const anomalies = valid === false ? [{ kind: 'lost', message: '5 is gone.', ops: [] }] : [];
  return { valid, fingerprint, verdicts: [{ checker: 'set', valid, anomalies, counts: {}, vacuous: [] }] };
}

test('a failure that repeats from time zero is reported as it is', () => {
  expect(confirmedOutcome(outcome(false, 'a'), outcome(false, 'a'))).toEqual(outcome(false, 'a'));
});

test.each<[Validity, string, Validity, string]>([
  [true, 'b', 'unknown', 'different histories (fingerprints a and b)'],
  [true, 'a', 'unknown', 'the same history, but a different verdict'],
  [false, 'b', false, 'different histories'],
])('a repetition that is %s with fingerprint %s becomes %s', (valid, fingerprint, expected, difference) => {
  const confirmed = confirmedOutcome(outcome(valid, fingerprint), outcome(false, 'a'));
  expect(confirmed.valid).toBe(expected);
  expect(confirmed.verdicts.at(-1)).toMatchObject({ reason: expect.stringContaining(difference) });
  expect(confirmed.verdicts.at(-1)).toMatchObject({
    reason: expect.stringContaining('set found lost: 5 is gone.'),
  });
});
