// @module-tag slow
// @module-tag node-internals
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { ProcessDeployment } from '../../../src/core/world/process-deployment.ts';
import { findLaggards } from '../../../src/worlds/servers/laggards.ts';
import { runStore } from '../operations/run-store.ts';

const run = (variant: string) => runStore('', { system: join(import.meta.dirname, 'store.mjs') }, variant);

test('a replica that never catches up is a violation, although it serves', async () => {
  const { anomalies } = await run('stuck');
  expect(anomalies).toMatchObject([{ kind: 'never-caught-up', message: expect.stringMatching(/^n2 /) }]);
});

test('a replica that only a further write cures never caught up', async () => {
  const input = { system: join(import.meta.dirname, 'store.mjs'), settle: 6e9 };
  expect((await runStore('', input, 'idle')).anomalies).toMatchObject([{ kind: 'never-caught-up' }]);
});

test.each(['diverged', 'shifted'])(
  'a replica that disagrees has diverged, and does not lag: %s',
  async (variant) => {
    expect((await run(variant)).anomalies).toMatchObject([{ kind: 'diverged', subtype: 'replicas' }]);
  },
);

test('a slow replica passes, and the integrity check that it had delayed is repeated', async () => {
  const { outcome, blindSpots } = await run('slow');
  expect(outcome.valid).toBe(true);
  expect(blindSpots).not.toContain('integrity');
});

test('a mistake in caughtUp is not blamed on the servers', async () => {
  expect((await run('mistyped')).outcome.valid).toBe('unknown');
});

test('a role without wipes is exempt only if none of its nodes passes', async () => {
  const members = ['router1', 'router2', 'config1', 'config2', 'shard1'].map((id) => ({
    id,
    role: id.slice(0, -1),
  }));
  const cluster = { members, abandoned: new Set(), node: () => ({ gone: false }) };
  const caughtUp: ProcessDeployment['caughtUp'] = async ({ id }) => id === 'config1';
  const laggards = await findLaggards({ caughtUp, toleratesWipes: ['shard'] }, cluster as never);
  expect(laggards.map(({ node }) => node)).toEqual(['config2', 'shard1']);
});
