// @module-tag node-internals
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runStore } from '../operations/run-store.ts';

const system = join(import.meta.dirname, '../../worlds/node/servers/fixtures/delaying-queue.mjs');

test('a queue on one node may delay its elements', async () => {
  const input = { system, world: 'sim', workload: 'queue', rate: 10, timeLimit: 1e9, settle: 0 } as const;
  const { outcome, anomalies } = await runStore('', { ...input, systemParameters: {} });
  expect([outcome.valid, anomalies]).toEqual([true, []]);
});
