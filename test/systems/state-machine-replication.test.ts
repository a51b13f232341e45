// @module-tag slow
// @module-tag randomized
import { expect, test } from 'vitest';
import { SECOND } from '../../src/core/world/nanos.ts';
import { seeds } from '../effort.ts';
import { findings, run } from './run.ts';

const system = 'state-machine-replication';

test.each(['register', 'set', 'append', 'bank', 'queue', 'counter'])(
  'the right one is never accused: %s',
  async (workload) => {
    for (const seed of seeds(2)) {
      const outcome = await run({ system, workload, seed, timeLimit: 10 * SECOND });
      expect(findings(outcome)).toEqual({ anomalies: [], vacuous: [] });
    }
  },
);

test('a node that crashes and comes back has forgotten what it promised, which is beyond the model', async () => {
  const outcome = await run({ system, seed: 1, nemeses: 'kill:targets=all', beyondModel: true });
  expect(outcome.valid).toBe(false);
  expect(outcome.beyond).toEqual(['nodes crash-recovery']);
});
