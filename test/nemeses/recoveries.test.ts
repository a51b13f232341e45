// @module-tag slow
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { parseNemeses } from '../../src/core/spec/nemesis-text.ts';
import { resolveSpec } from '../../src/core/spec/resolve.ts';
import { SECOND } from '../../src/core/world/nanos.ts';
import { performTest } from '../../src/run/perform/perform-test.ts';
import { runSpec } from '../../src/run/perform/run-spec.ts';
import { registry } from '../../src/run/registry.ts';
import { SiteTables } from '../../src/search/explore/site-tables.ts';
import { runServers } from '../worlds/node/servers/run-servers.ts';
import { healthySpells } from './ailments.ts';
import { schedule } from './schedule.ts';

const STORE = fileURLToPath(new URL('./backup-store.mjs', import.meta.url));
const PACE = { rate: 10, concurrency: 9, failover: 0.3 * SECOND, timeLimit: 15 * SECOND, timeout: SECOND };

const raft = (input: object, nemesis = 'recoveries') =>
  resolveSpec(
    { system: 'raft', nodes: 3, seed: 1, ...PACE, nemeses: parseNemeses(nemesis), ...input },
    registry,
  );

const runStore = (bug: string, nodes: number, nemesis: string) =>
  runServers(STORE, nemesis, { ...PACE, nodes, systemParameters: { bug } });

test.each([2, 5])('correct Raft passes on %i nodes', async (nodes) => {
  expect((await runSpec(raft({ nodes }))).outcome.valid).toBe(true);
});

test('a single node loses its data at one step of its restart', async () => {
  expect((await runStore('removes-log', 1, 'recoveries:of=restart')).found).toContain('lost');
  expect((await runStore('none', 1, 'recoveries')).outcome.valid).toBe(true);
});

test('no write cures a follower that is stuck', async () => {
  const nemesis = 'recoveries:of=transfer';
  expect((await runStore('never-retries', 2, nemesis)).found).toEqual(['never-caught-up']);
  expect((await runStore('none', 2, nemesis)).outcome.valid).toBe(true);
});

test('later runs take the steps that earlier runs have not tried', async () => {
  const tables = new SiteTables();
  const { spec } = raft({ timeLimit: 5 * SECOND }, 'recoveries:of=restart,kinds=power-loss');
  const tried = [];
  for (let seed = 1; seed <= 9; seed++) {
    const { sites } = await performTest(resolveSpec(tables.inform({ ...spec, seed }), registry));
    tables.add(spec, sites!);
    tried.push(tables.coverageOf(spec)!.steps!);
  }
  expect(tried[0]!.tried).toBeLessThan(tried[0]!.reached);
  expect(tried.at(-1)!.tried).toBeGreaterThanOrEqual(tried[0]!.reached);
});

test.each([1, 2, 3, 6])('each trial on %i nodes repairs its faults, also without a known leader', (nodes) => {
  for (let seed = 0; seed < 5; seed++)
    expect(healthySpells(schedule('recoveries', { seed, nodes, failover: 1e8 })).length).toBeGreaterThan(3);
});

test('it needs virtual time', () => {
  expect(() => raft({ world: 'linux' })).toThrow('only in virtual time');
});
