import { expect, test } from 'vitest';
import type { Outcome } from '../../../src/core/spec/outcome.ts';
import { mayShareFinding } from '../../../src/findings/symptom.ts';
import type { RunResult } from '../../../src/run/pool/run-task.ts';
import { errorsOf, focusedOn, showsBug } from '../../../src/search/regress/same-bug.ts';

test('only the saved crash of a run with several crashes is kept', () => {
  const anomalies = ['first', 'second'].map((error) => ({ kind: 'crashed', error }));
  const run = { verdicts: [{ checker: 'crashes', valid: false, anomalies }] } as unknown as Outcome;
  expect(errorsOf(focusedOn(run, { anomalies: ['crashed'], errors: ['crashed second'] }))).toEqual([
    'crashed second',
  ]);
  expect(focusedOn(run, { anomalies: ['crashed'] })).toBe(run);
});

test.each<[object, object, boolean]>([
  [{}, { 'network/cut': 1 }, false],
  [{}, { 'process/kill': 1 }, true],
  [{ loss: 'gone' }, { 'network/cut': 1 }, true],
])('a stale read with %j after %j has the finding of a saved loss: %s', (fields, injected, expected) => {
  const verdicts = [{ checker: 'any', valid: false, anomalies: [{ kind: 'stale-read', ...fields }] }];
  const run = { state: 'judged', outcome: { valid: false, verdicts }, judged: { injected } };
  expect(showsBug(run as unknown as RunResult, { anomalies: ['lost'] })).toBe(expected);
});

test('another anomaly of the same family may have the ID of the saved bug', () => {
  expect(mayShareFinding('isolation', 'G2-item')).toBe(true);
  expect(mayShareFinding('lost data', 'stale-read')).toBe(true);
  expect(mayShareFinding('lost data', 'crashed')).toBe(false);
});
