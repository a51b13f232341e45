// @module-tag slow

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runServers } from '../../worlds/node/servers/run-servers.ts';

/** The clock of n1 is ahead while it gossips, and goes back when the faults heal. */
const run = (until: number, by = 86_400e9, flaky = false) =>
  runServers(join(import.meta.dirname, 'gossip.mjs'), '', {
    workload: 'set',
    systemParameters: { until, flaky },
    rate: 20,
    timeLimit: 2e9,
    script: { faults: [{ at: 0.5e9, kind: 'clock/step', node: 'n1', by }] },
  });

test('replicas whose timers a long clock jump has delayed are not blamed', async () => {
  expect(await run(1e9)).toMatchObject({ outcome: { valid: 'unknown' }, found: [] });
});

test('replicas that also diverge without the jump are reported', async () => {
  const { verdicts } = (await run(1)).outcome;
  expect(verdicts.find(({ valid }) => valid === false)?.anomalies[0]?.message).toContain(
    'without its clock jumps',
  );
});

test('gossip that ends after the replicas have converged is reported, although reads fail', async () => {
  expect((await run(19, 1e6, true)).found).toEqual(['unconverged']);
  expect((await run(1e9, 1e6, true)).outcome.valid).toBe(true);
});
