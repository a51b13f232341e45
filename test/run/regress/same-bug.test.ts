import { expect, test } from 'vitest';
import type { Outcome } from '../../../src/core/spec/outcome.ts';
import { errorsOf, focusedOn } from '../../../src/run/regress/same-bug.ts';

test('only the saved crash of a run with several crashes is kept', () => {
  const anomalies = ['first', 'second'].map((error) => ({ kind: 'crashed', error }));
  const run = { verdicts: [{ checker: 'crashes', valid: false, anomalies }] } as unknown as Outcome;
  expect(errorsOf(focusedOn(run, { anomalies: ['crashed'], errors: ['crashed second'] }))).toEqual([
    'crashed second',
  ]);
  expect(focusedOn(run, { anomalies: ['crashed'] })).toBe(run);
});
