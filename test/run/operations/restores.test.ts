// @module-tag slow
// @module-tag node-internals
import { expect, test } from 'vitest';
import { runStore, STORE } from './run-store.ts';

function restoreRegisters(variant: string, nodes = 2, workloadParameters = {}) {
  const system = STORE.replace('store.mjs', 'registers.mjs');
  return runStore('procedure', { system, nodes, workloadParameters, rate: 50, timeLimit: 3e9 }, variant);
}

test.each<readonly [string, RegExp]>([
  ['unreadable', /failed on n2 .*"bad index"/],
  ['read-only on n2', /with the key "x0" failed on n2/],
  ['freezing', /with the key "x0" failed for .*"bad index"/],
  ['shard', /every write with the keys .*"x6".* failed/],
  ['closed', /no slot/],
  ['corrupt', /bad checksum/],
  ['decaying', /returned -7, which was never written\./],
  ...[
    ...['clearing', 'applying', 'mismatching', 'matching', 'uncreating', 'split'],
    ...['discarding write on n1'],
    ...['reverting+not-found', 'second leader+leader'],
  ].map(
    (variant) =>
      [variant, /the workload continued.* (Linearizability is violated|must not be lost)/] as const,
  ),
])('a restore fails if it leaves one key %s', async (variant, message) => {
  expect((await restoreRegisters(variant)).anomalies).toMatchObject([
    { subtype: expect.stringContaining('after restore'), message: expect.stringMatching(message) },
  ]);
});

test.each([
  ['', true],
  ['discarding cas on n1', false],
])(
  'a restore of registers without plain writes is checked with compare-and-set: %j',
  async (variant, valid) => {
    const { outcome, blindSpots } = await restoreRegisters(variant, 2, { writes: 0, deletes: 0 });
    expect(outcome.valid).toBe(valid);
    if (valid) expect(blindSpots).not.toContain('procedure');
  },
);

test('a register is read before a write can hide its loss in a procedure', async () => {
  const input = {
    system: STORE.replace('store.mjs', 'registers.mjs'),
    seed: 1,
    nodes: 1,
    rate: 50,
    timeLimit: 2e9,
    workloadParameters: { reads: 0.1, cas: 0, deletes: 0 },
    script: {
      faults: [{ at: 1e9, kind: 'maintenance/procedure', operation: 'move', node: 'n1' } as const],
    },
  };
  const [correct, lossy] = [await runStore('', input, 'move'), await runStore('', input, 'lossy move')];
  expect([correct.outcome.valid, lossy.outcome.valid]).toEqual([true, false]);
  expect(correct.blindSpots).not.toContain('overwritten');
});

test('under eventual consistency, a register that a procedure has lost is not overwritten', async () => {
  const input = {
    system: STORE.replace('store.mjs', 'registers.mjs'),
    promises: ['eventual'] as const,
    nodes: 1,
    rate: 100,
    timeLimit: 6e9,
    workloadParameters: { keys: 1, cas: 0, deletes: 0 },
    script: { faults: [{ at: 2e9, kind: 'maintenance/procedure', operation: 'move', node: 'n1' } as const] },
  };
  expect((await runStore('', input, 'move')).anomalies).toEqual([]);
  expect((await runStore('', input, 'lossy move')).anomalies).toMatchObject([{ kind: 'lost' }]);
});

test('a node that begins to serve its own copy after a restore loses writes', async () => {
  const { anomalies } = await restoreRegisters('usurping', 3);
  expect(anomalies).toMatchObject([{ message: expect.stringMatching(/= null at n3/) }]);
});

test('a write that disappears after a restore is lost', async () => {
  expect((await restoreRegisters('reverting')).anomalies).toMatchObject([{ kind: 'lost' }]);
});

test('a restore may drop a key although the client fails reads of missing keys', async () => {
  const { outcome, blindSpots } = await restoreRegisters('dropped+not-found');
  expect(outcome.valid).toBe(true);
  expect(blindSpots).not.toContain('procedure');
});

test('a single register whose client ignores the key passes a restore', async () => {
  expect((await restoreRegisters('keyless', 2, { keys: 1, deletes: 0 })).outcome.valid).toBe(true);
});

test('a client that returns text for numbers gets no violation after a restore', async () => {
  expect((await restoreRegisters('+strings')).anomalies).toEqual([]);
});

test.each(['fixed', 'small', 'upsert', 'rotating', 'leader+throttled', 'sharded+strict+not-found'])(
  'a correct store passes a restore: %s',
  async (traits) => {
    expect((await restoreRegisters(`+${traits}`, 3)).outcome.valid).toBe(true);
  },
);
