// @module-tag slow
import { expect, test } from 'vitest';
import { resolveSpec } from '../../src/core/spec/resolve.ts';
import { runSpec } from '../../src/run/perform/run-spec.ts';
import { registry } from '../../src/run/registry.ts';
import { healthySpells } from './ailments.ts';
import { generatorOf, schedule } from './schedule.ts';

async function run(input: object, parameters = {}, name = 'churn') {
  const spec = {
    system: 'raft',
    nodes: 3,
    concurrency: 18,
    rate: 10,
    timeLimit: 15e9,
    failover: 4e8,
    seed: 1,
  };
  const { outcome, history } = await runSpec(
    resolveSpec({ ...spec, nemeses: [{ name, parameters }], ...input }, registry),
  );
  return { outcome, events: Array.from({ length: history.length }, (_, i) => history.op(i)) };
}

test.each([3, 5])('correct Raft and Multi-Paxos pass on %i nodes', async (nodes) => {
  for (const system of ['raft', 'multi-paxos'])
    for (const seed of [1, 2])
      expect((await run({ system, nodes, seed })).outcome.valid, `${system} ${seed}`).toBe(true);
});

test.each([
  ['vote-not-persisted', 'vote+isolate'],
  ['log-not-fsynced', 'power-loss'],
  ['stale-leader-read', 'pause'],
  ['no-up-to-date-check', 'isolate'],
])('it exposes %s with %s', async (bug, kinds) => {
  let valid: unknown = true;
  for (let seed = 1; seed <= 12 && valid !== false; seed++)
    ({ valid } = (await run({ bugs: [bug], seed }, { kinds })).outcome);
  expect(valid).toBe(false);
});

test('an isolated leader gets changes at once, and is usually released only after its successor is struck', async () => {
  const { events } = await run({ rate: 1 }, { kinds: 'isolate', slow: 'none', early: 0 });
  const invocations = events.filter(({ type }) => type === 'invoke');
  const cuts = invocations.filter(({ f }) => f === 'network/cut');
  const soonAfter = (time: number, f: string) =>
    invocations.some((op) => op.f === f && op.time >= time && op.time < time + 1e6);
  expect(cuts.length).toBeGreaterThan(10);
  expect(cuts.filter(({ time }) => soonAfter(time, 'write')).length).toBeGreaterThan(cuts.length / 2);
  expect(cuts.filter(({ time }) => soonAfter(time, 'network/heal')).length).toBeGreaterThan(cuts.length / 2);
});

test.each([2, 3, 5])(
  'a series on %i nodes repairs all its faults, also if the system reports no leader',
  (nodes) => {
    for (let seed = 0; seed < 10; seed++) {
      const faults = schedule('churn', { seed, nodes, failover: 1e8, given: { duration: '2s' } });
      const spells = healthySpells(faults);
      expect(spells.length).toBeGreaterThan(2);
      expect(spells.at(-1)!.from).toBeGreaterThan(20e9);
    }
  },
);

test('it needs peers', () => {
  expect(() => generatorOf('churn', { nodes: 1 })).toThrow('needs at least 2 nodes');
});

test('clients are idle while a lagging node stays away, and resume afterwards', async () => {
  const parameters = { kinds: 'partition', idle: '1m', restart: 0, interruptions: 'none' };
  const { events, outcome } = await run({ timeLimit: 75e9 }, parameters, 'lag');
  const healed = events.find(({ f }) => f === 'network/heal')!.time;
  const times = events
    .filter(({ type, process }) => type === 'invoke' && process !== 'nemesis')
    .map(({ time }) => time - healed);
  expect(times.filter((time) => time > -60e9 && time < 0)).toEqual([]);
  expect(times.filter((time) => time >= 0 && time < 1e9).length).toBeGreaterThan(3);
  expect(outcome.valid).toBe(true);
});
