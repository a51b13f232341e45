import { expect, test } from 'vitest';
import { measured } from '../../../checkers/any-run/measured.ts';
import { linearizable } from '../../../checkers/linearizable/linearizable.ts';
import { check, historyWith } from '../story.ts';

const write = { process: 0, f: 'write', argument: 1 };

test('what is only measured accuses nobody, and is told', () => {
  const stale = check(measured(linearizable()), historyWith(write, { process: 1, f: 'read', result: null }));
  expect(stale).toMatchObject({ valid: true, anomalies: [], counts: { violations: 1 } });
  expect(stale.notes?.[0]).toContain('did not hold');
  const fresh = check(measured(linearizable()), historyWith(write, { process: 1, f: 'read', result: 1 }));
  expect(fresh).toMatchObject({ valid: true, notes: ['not guaranteed, but held in this run'] });
});
