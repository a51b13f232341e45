import { expect, test } from 'vitest';
import type { Outcome } from '../../../src/core/spec/outcome.ts';
import { errorsOf, focusedOn, resemblesBug } from '../../../src/run/regress/same-bug.ts';

test.each([
  [['stale-read'], 'lost', true],
  [['lost'], 'stale-read', true],
  [['stale-read', 'thin-air-read'], 'lost', false],
  [['stale-read'], 'crashed', false],
  [['crashed'], 'crashed', false],
])('whether %j resembles a saved %s is %s', (kinds, saved, expected) => {
  const verdicts = [{ checker: 'linearizable', valid: false, anomalies: kinds.map((kind) => ({ kind })) }];
  expect(resemblesBug({ verdicts } as unknown as Outcome, { anomalies: [saved] })).toBe(expected);
});

test('only the saved crash of a run with several crashes is kept', () => {
  const anomalies = ['first', 'second'].map((error) => ({ kind: 'crashed', error }));
  const run = { verdicts: [{ checker: 'crashes', valid: false, anomalies }] } as unknown as Outcome;
  expect(errorsOf(focusedOn(run, { anomalies: ['crashed'], errors: ['crashed second'] }))).toEqual([
    'crashed second',
  ]);
  expect(focusedOn(run, { anomalies: ['crashed'] })).toBe(run);
});
