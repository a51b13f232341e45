// @module-tag slow

import { afterAll, expect, test } from 'vitest';
import { formatSpec } from '../../../src/core/spec/file/format.ts';
import { readYaml } from '../../../src/core/spec/file/yaml-file.ts';
import { parseNemeses } from '../../../src/core/spec/nemesis-text.ts';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { type SpecInput, specSchema } from '../../../src/core/spec/schema.ts';
import type { TestSpec } from '../../../src/core/spec/test-spec.ts';
import { endlessSeeds } from '../../../src/core/world/random.ts';
import { NO_STEERING, type Steering } from '../../../src/core/world/steering.ts';
import { runSpec } from '../../../src/run/perform/run-spec.ts';
import { scriptOf } from '../../../src/run/perform/script-of.ts';
import { RunPool } from '../../../src/run/pool/run-pool.ts';
import type { JudgedRun } from '../../../src/run/pool/run-task.ts';
import { registry } from '../../../src/run/registry.ts';
import { explore } from '../../../src/search/explore/explore.ts';
import { Trials } from '../../../src/search/explore/trials.ts';

const [one, two] = [new RunPool({ threads: 1 }), new RunPool({ threads: 2 })];
afterAll(() => Promise.all([one.close(), two.close()]));

/** A busy machine takes its time (ms). */
const SLOW = 240_000;

const SMALL = { system: 'raft', nodes: 3, concurrency: 3, rate: 30, timeLimit: 4e9, settle: 1e9, seed: 1 };
const testOf = (more: Omit<SpecInput, 'system' | 'seed'> = {}) =>
  resolveSpec({ ...SMALL, ...more } as typeof SMALL, registry);
const steered = (steering: Partial<Steering>) => testOf({ steering: { ...NO_STEERING, ...steering } });

async function explored(pool: RunPool): Promise<JudgedRun[]> {
  const results = await explore(testOf({ timeLimit: 2e9, recovery: 0 }), 56, pool.runOne);
  return results.filter((result) => result.state === 'judged');
}

/** The first runs of a search. */
function firstRound(resolved: ReturnType<typeof testOf>, runs: number) {
  const trials = new Trials(resolved, endlessSeeds(1), runs);
  return Array.from({ length: runs }, (_, i) => trials.test(i));
}

test(
  'runs are the same however many threads there are; a branch is repeated by its spec',
  async () => {
    const here = await explored(one);
    const there = await explored(two);
    const fingerprints = (runs: readonly JudgedRun[]) => runs.map(({ outcome }) => outcome.fingerprint);
    expect(fingerprints(there)).toEqual(fingerprints(here));
    expect(here.map(({ outcome }) => outcome.valid)).toEqual(Array(56).fill(true));
    const { outcome } = here.find(({ outcome: { spec } }) => spec.steering?.branches.length)!;
    const { data } = readYaml(specSchema, formatSpec(outcome.spec), 'spec.yaml');
    const again = await runSpec(resolveSpec({ ...data, system: 'raft', seed: outcome.spec.seed }, registry));
    expect(again.outcome.fingerprint).toBe(outcome.fingerprint);
  },
  SLOW,
);

test.each([2, 5, 8])('a search of %i runs has the test as it was written, too', (runs) => {
  const plain = firstRound(testOf(), runs).filter(({ steering }) => steering === undefined);
  expect(plain).toEqual([{ ...testOf().spec, seed: runs }]);
});

test('no run has more operations or time than the test, nor longer faults than its nemeses name', () => {
  for (const spec of firstRound(testOf({ nemeses: parseNemeses('pause'), timeLimit: 20e9 }), 8)) {
    expect(spec.rate).toBeLessThanOrEqual(30);
    expect(spec.timeLimit).toBeLessThanOrEqual(20e9);
    expect(spec.steering?.stretch ?? 1).toBe(1);
  }
});

test("real servers under a swarm also get the swarm's faults at sites, with the trials of earlier runs", () => {
  const input = {
    system: 'etcd',
    world: 'virtual',
    nemeses: parseNemeses('swarm:faults=kill+pause'),
    seed: 1,
  } as const;
  const inform = (spec: TestSpec) => ({ ...spec, triedSites: { a: '1' } });
  const trials = new Trials({ ...resolveSpec(input, registry), inform }, endlessSeeds(1), 100);
  const specs = Array.from({ length: 7 }, (_, i) => trials.test(i));
  expect(new Set(specs.map(({ nemeses }) => nemeses[0]!.name))).toEqual(new Set(['sites', 'swarm']));
  expect(specs.find(({ nemeses }) => nemeses[0]!.name === 'sites')).toMatchObject({
    nemeses: [{ parameters: { kinds: ['kill', 'stall'] } }],
    triedSites: { a: '1' },
  });
});

test('a search with the sites nemesis tells later rounds which sites have been tried', async () => {
  const results = await explore(testOf({ nemeses: parseNemeses('sites') }), 12, one.runOne);
  const runs = (results as JudgedRun[]).map(({ outcome }) => outcome);
  expect(runs.map(({ spec }) => spec.triedSites !== undefined)).toEqual([
    ...Array(8).fill(false),
    ...Array(4).fill(true),
  ]);
  expect(runs.filter(({ counts }) => counts.faults === 0)).toEqual([]);
});

test('faults at sites keep their pace in a steered run', async () => {
  const nemeses = parseNemeses('sites');
  const plain = await runSpec(testOf({ nemeses }));
  const hasty = await runSpec(testOf({ nemeses, steering: { ...NO_STEERING, haste: 64 } }));
  expect(hasty.outcome.fingerprint).toBe(plain.outcome.fingerprint);
});

test('steering that changes nothing gives the run of the seed', async () => {
  const [plain, watched] = [await runSpec(testOf()), await runSpec(steered({}))];
  expect(watched.outcome.fingerprint).toBe(plain.outcome.fingerprint);
});

test('a branch is its parent up to its moment, and another run from there', async () => {
  const first = { at: 1e9, seed: 1 };
  const eventsOf = async (...branches: Steering['branches']) => {
    const { history } = await runSpec(steered({ haste: 8, cues: 0.3, branches }));
    const all = Array.from({ length: history.length }, (_, i) => history.op(i));
    return { before: all.filter(({ time }) => time < 2e9), after: all.filter(({ time }) => time >= 2e9) };
  };
  const [parent, branch] = [await eventsOf(first), await eventsOf(first, { at: 2e9, seed: 2 })];
  expect(parent.before.length).toBeGreaterThan(10);
  expect(branch.before).toEqual(parent.before);
  expect(branch.after).not.toEqual(parent.after);
});

test('a steered run is the same when it is traced, and as the script that is made of it', async () => {
  const resolved = steered({ haste: 64, strong: true, cues: 1, branches: [{ at: 1e9, seed: 1 }] });
  const { outcome, history } = await runSpec(resolved);
  expect(outcome.counts.faults).toBeGreaterThan(10);
  expect((await runSpec(resolved, { onHappening() {} })).outcome.fingerprint).toBe(outcome.fingerprint);
  const { faults } = scriptOf(history, outcome.spec);
  const scripted = await runSpec(resolveSpec({ ...outcome.spec, script: { faults } }, registry));
  expect(scripted.outcome.fingerprint).toBe(outcome.fingerprint);
});

test('real time is not steered', () => {
  expect(() => testOf({ world: 'linux', steering: NO_STEERING })).toThrow(
    'only runs in virtual time can be steered',
  );
});

// Stored failures of a search depend on what counts as a cue, and on how dice are loaded.
test('a steered run keeps its fingerprint', async () => {
  const steering = { haste: 8, stretch: 3, strong: true, cues: 0.3, branches: [{ at: 2e9, seed: 1 }] };
  expect((await runSpec(steered(steering))).outcome.fingerprint).toMatchInlineSnapshot(`"0300279973785a6f"`);
});
