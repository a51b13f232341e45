import { expect, test } from 'vitest';
import type { Outcome } from '../../../src/core/spec/outcome.ts';
import { focusedOn, symptomFieldsOf } from '../../../src/findings/saved-bug.ts';
import { mayShareFinding } from '../../../src/findings/symptom.ts';
import type { RunResult } from '../../../src/run/pool/run-task.ts';
import { showsBug } from '../../../src/search/regress/same-bug.ts';

test('only the saved crash of a run with several crashes is kept', () => {
  const anomalies = ['first', 'second'].map((error) => ({ kind: 'crashed', error }));
  const run = { verdicts: [{ checker: 'crashes', valid: false, anomalies }] } as unknown as Outcome;
  expect(
    symptomFieldsOf(focusedOn(run, { anomalies: ['crashed'], errors: ['crashed second'] })).errors,
  ).toEqual(['crashed second']);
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

test.each<[string, object, object, boolean]>([
  ['a loss', { anomalies: ['stale'] }, { kind: 'lost' }, false],
  [
    'a stale read that shows a loss',
    { anomalies: ['stale-read'], symptoms: ['stale data'] },
    { kind: 'stale-read', loss: 'gone' },
    false,
  ],
  [
    'any stale read, if an earlier release saved it',
    { anomalies: ['stale-read'] },
    { kind: 'stale-read', loss: 'gone' },
    true,
  ],
  ['another kind of stale read', { anomalies: ['stale'] }, { kind: 'nonlinearizable' }, true],
])('after a kill, %s may be a saved stale read, and certainly is: %j %j %s', (_, bug, anomaly, expected) => {
  const verdicts = [{ checker: 'any', valid: false, anomalies: [anomaly] }];
  const run = {
    state: 'judged',
    outcome: { valid: false, verdicts },
    judged: { injected: { 'process/kill': 1 } },
  };
  expect([false, true].map((isStrict) => showsBug(run as never, bug as never, isStrict))).toEqual([
    true,
    expected,
  ]);
});

test('another anomaly of the same family may have the ID of the saved bug', () => {
  expect(mayShareFinding('isolation', 'G2-item')).toBe(true);
  expect(mayShareFinding('lost data', 'stale-read')).toBe(true);
  expect(mayShareFinding('lost data', 'crashed')).toBe(false);
});
