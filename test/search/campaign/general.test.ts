// @module-tag slow

import { expect, test } from 'vitest';
import { endless, seedRange } from '../../../src/core/spec/campaign/seed-plan.ts';
import { beyondAssumptions, resolveSpec, type SystemTest } from '../../../src/core/spec/resolve.ts';
import { randomOf } from '../../../src/core/world/random.ts';
import { ownSettings } from '../../../src/core/world/server-parameters.ts';
import { subjectOf } from '../../../src/findings/subject.ts';
import { registry } from '../../../src/run/registry.ts';
import { worldKeyOf } from '../../../src/run/snapshots/snapshot.ts';
import { DrawTally } from '../../../src/search/campaign/general/draw-tally.ts';
import { planOf } from '../../../src/search/campaign/general/gaps.ts';
import { generalCampaign } from '../../../src/search/campaign/general/general-campaign.ts';
import { deployed } from '../../../src/search/campaign/general/subject.ts';
import { nextInSurvey } from '../../../src/search/campaign/general/survey.ts';
import { Scheduler } from '../../../src/search/campaign/scheduler.ts';
import { withAllKinds } from '../../../src/search/executor/run-report.ts';
import { drawSetup } from '../../../src/search/native/draw-native.ts';
import { noCounts } from '../../../src/search/native/protocol.ts';
import { compatibleServer } from '../../../src/systems/servers/compatible/compatible-server.ts';
import { linuxSystems } from '../../../src/systems/servers/registry.ts';
import { hitsOf, UNGUIDED } from './fake-executor.ts';

function campaignOf(system: string, parameters: Readonly<Record<string, string>> = {}, workloads?: string[]) {
  return generalCampaign(registry, { system, parameters, workloads, seeds: seedRange(1, 1) });
}

function drawn(system: string, parameters: Readonly<Record<string, string>>, seeds: number): SystemTest[] {
  return campaignOf(system, parameters).tests.flatMap(({ draw }) =>
    Array.from({ length: seeds }, (_, i) => draw!(i + 1) as SystemTest),
  );
}

test.each(Object.keys(linuxSystems))(
  '%s: every workload gets complete specs that stay within the system model',
  (name) => {
    const tests = drawn(name, {}, 5);
    expect(new Set(tests.map(({ spec }) => spec.workload))).toEqual(
      new Set(Object.keys(linuxSystems[name]!.serves)),
    );
    for (const one of tests) {
      expect(one.spec.world).toBe('virtual');
      const corrupts = JSON.stringify(one.spec.nemeses).includes('bit-flip');
      expect(beyondAssumptions(one).length > 0).toBe(corrupts);
      if (corrupts) expect(one.system.checksummedFiles).toBeDefined();
      expect(resolveSpec(one.spec, registry).spec).toEqual(one.spec);
    }
  },
);

test('seeds vary the nodes, the load, the tunables and the faults', () => {
  const specs = drawn('etcd', {}, 120).map(({ spec }) => spec);
  expect(new Set(specs.map(({ nodes }) => nodes))).toEqual(new Set([1, 2, 3, 4, 5, 6, 7]));
  expect(new Set(specs.map(({ syncAtStart = false }) => syncAtStart)).size).toBe(2);
  expect(new Set(specs.map(({ rate }) => rate)).size).toBeGreaterThan(10);
  expect(new Set(specs.map(({ systemParameters }) => systemParameters.settings)).size).toBeGreaterThan(10);
  expect(specs.flatMap(({ nemeses }) => nemeses.map(({ name }) => name))).toEqual(
    expect.arrayContaining(['partition', 'kill', 'pause', 'disk', 'maintenance']),
  );
});

test('every workload gets every kind of fault, trials at sites and a run without faults', () => {
  for (const { draw, scenarios, scenarioOf } of campaignOf('etcd').tests) {
    const seeds = Array.from({ length: 500 }, (_, i) => i);
    const runs = [...scenarios!.keys()]
      .flatMap((name) => seeds.filter((seed) => scenarioOf!(seed) === name).slice(0, 6))
      .map((seed) => JSON.stringify(draw!(seed).spec.nemeses));
    const faults = [
      'lose-unsynced',
      '"partition"',
      '"pause"',
      '"kill"',
      '["eio"',
      '"lag"',
      '["retry"]',
      '"sites"',
    ];
    for (const fault of faults) expect(runs.join()).toContain(fault);
    const quiet = seeds.filter((seed) => scenarioOf!(seed) === 'load');
    expect(quiet.some((seed) => draw!(seed).parts.faults.every((name) => name === 'maintenance'))).toBe(true);
  }
});

test("a test's runs do not depend on which tests are selected", () => {
  const first = campaignOf('postgres').tests.map(({ draw }) => draw!(1).spec);
  expect(first).toContainEqual(campaignOf('postgres', {}, ['bank']).tests[1]!.draw!(1).spec);
});

/** Schedules runs of etcd. A native batch takes four times as long as a run. */
function scheduled(runs: number, unavailable?: string) {
  const { tests } = generalCampaign(registry, { system: 'etcd', parameters: {}, seeds: endless(1) });
  const byWorkload = new Map(tests.map((planned) => [planned.resolved.spec.workload, planned]));
  const scheduler = new Scheduler(byWorkload);
  const tally = new DrawTally();
  const lines = Array.from({ length: runs }, () => {
    const chunk = scheduler.next(1, 1)!;
    const [testId, seed] = [chunk.testId, chunk.seeds[0]!];
    const { parts, spec } = byWorkload.get(testId)!.draw!(seed, {
      ...UNGUIDED,
      scenarioRuns: tally.scenarioRuns,
    });
    const native = chunk.native && { counts: noCounts(), unavailable };
    const line = {
      testId,
      seed,
      valid: true,
      parts,
      native,
      struck: hitsOf(spec),
      took: native ? 4_000 : 1_000,
    };
    scheduler.record(line as never, line.took);
    scheduler.release(chunk);
    tally.add(line as never);
    return line;
  });
  return { tests, lines, tally };
}

test('120 runs try every workload, and most pairs of fault types', () => {
  const { tests, lines, tally } = scheduled(120);
  expect(new Set(lines.map(({ testId }) => testId)).size).toBe(tests.length);
  const { possible, neverMet } = tally.pairsIn(planOf({ tests } as never));
  expect(possible).toBeGreaterThan(80);
  expect(neverMet.length).toBeLessThan(possible / 2);
});

test('replication gets half of even a short campaign, and native runs a tenth of a long campaign', () => {
  const short = scheduled(12).tally.time;
  expect(short.replication / short.runs).toBeGreaterThan(1 / 2);
  const { native, runs } = scheduled(100).tally.time;
  expect(native / runs).toBeCloseTo(1 / 10, 1);
  expect(scheduled(100, 'no namespaces').tally.time.native).toBeLessThan(native);
});

test.each([
  [() => [], 1],
  [(_: unknown, _nodes: unknown) => [], 7],
])('a compatible server runs as a cluster only if its nodes can know of each other', (processes, most) => {
  const mine = compatibleServer({ name: 'mine', protocol: 'redis', deploy: () => ({ processes }) });
  const { tests } = generalCampaign(
    { ...registry, systems: { mine } },
    { system: 'mine', parameters: {}, workloads: ['set'], seeds: endless(1) },
  );
  const nodes = Array.from({ length: 80 }, (_, seed) => tests[0]!.draw!(seed).spec.nodes);
  expect([Math.min(...nodes), Math.max(...nodes)]).toEqual([1, most]);
});

test('an operation that needs peers is drawn only for clusters', () => {
  const specs = drawn('etcd', {}, 12).map(({ spec }) => spec);
  const sizes = specs.filter(({ nemeses }) => JSON.stringify(nemeses).includes('move-leader'));
  expect(Math.min(...sizes.map(({ nodes }) => nodes))).toBeGreaterThan(1);
});

test('16 seeds of a slow system can share the snapshot of one boot, although their faults and rates differ', () => {
  const { draw, scenarioOf } = campaignOf('zookeeper', {}, ['register']).tests[0]!;
  const tests = Array.from({ length: 600 }, (_, i) => i + 1)
    .filter((seed) => seed <= 96 || scenarioOf!(seed) === 'load')
    .map((seed) => draw!(seed)) as SystemTest[];
  // Another cluster size or changing members need another world.
  const boots = tests.map(
    ({ spec }) =>
      `${Math.floor((Number(spec.seed) - 1) / 16)} ${spec.nodes} ${/"membership"|"join"/.test(JSON.stringify(spec.nemeses))}`,
  );
  const firstAlike = (all: string[]) => all.map((one) => all.indexOf(one));
  expect(firstAlike(tests.map(worldKeyOf))).toEqual(firstAlike(boots));
  expect(tests.some(({ spec }) => spec.nemeses.length === 0)).toBe(true);
  expect(new Set(tests.map(({ spec }) => JSON.stringify(spec.nemeses))).size).toBeGreaterThan(24);
  expect(new Set(tests.map(({ spec }) => spec.rate)).size).toBeGreaterThan(4);
});

test('a parameter leaves out the variants that contradict it', () => {
  const levels = (system: string, parameters: Readonly<Record<string, string>>) =>
    campaignOf(system, parameters, ['sql']).tests.map(({ resolved }) => {
      const { isolation, 'judged-as': model } = resolved.spec.systemParameters;
      return `${isolation} as ${model}`;
    });
  expect(levels('postgres', {})).toHaveLength(2);
  expect(levels('postgres', { 'judged-as': 'serializable' })).toEqual(['serializable as serializable']);
  expect(levels('postgres', { isolation: 'repeatable-read' })).toEqual([
    'repeatable-read as repeatable-read',
  ]);
  expect(levels('mysql', { 'judged-as': 'serializable' })).toEqual(['serializable as serializable']);
});

test('servers get their roles where they can, and their findings keep their subjects', () => {
  const testsOf = (system: string, parameters = {}) =>
    campaignOf(system, parameters, ['set']).tests.map(({ resolved }) => resolved);
  const groups = (system: string, parameters = {}) =>
    testsOf(system, parameters).map(
      (one) => one.kind === 'system' && one.topology.map(({ name }) => name).join(),
    );
  const sharded = 'config,shard1,shard2,router';
  expect(groups('mongodb')).toEqual(['nodes', sharded, sharded]);
  expect(groups('postgres')).toEqual(['nodes', 'nodes']);
  expect(groups('postgres', { replication: 'sync' })).toEqual(['etcd,postgres', 'etcd,postgres']);
  expect(groups('redis-cluster')).toEqual(['shard1,shard2,shard3']);
  expect(groups('redis-cluster', { roles: 'false' })).toEqual(['nodes']);
  expect(testsOf('redis-cluster').map(subjectOf)).toEqual(['redis-cluster']);
});

test('a workload gets the scenarios whose effects it can observe', () => {
  const hasKind = (kind: string, ...tests: string[]) =>
    tests.map((planned) => {
      const [system, workload] = planned.split(' ');
      return campaignOf(system!, {}, [workload!]).tests[0]!.scenarios!.has(kind);
    });
  expect(hasKind('lag', 'etcd set', 'sqlite sql')).toEqual([true, false]);
  expect(hasKind('disk errors', 'etcd set', 'zookeeper set')).toEqual([true, false]);
  expect(hasKind('corruption', 'nats set', 'nats register', 'etcd set')).toEqual([true, false, false]);
});

test('restores have their own scenario, which does not take the time for replication on a single server', () => {
  const groupOf = (system: string, workload: string) =>
    campaignOf(system, {}, [workload]).tests[0]!.scenarios!.get('restores')?.group;
  expect(groupOf('etcd', 'set')).toBe('replication');
  expect(groupOf('postgres', 'set')).toBe('other');
  expect(groupOf('etcd', 'append')).toBeUndefined();
});

test('a run with a lagging node never has the default size of the log, but other runs may', () => {
  const runs = drawn('etcd', {}, 40).map(({ spec }) => ({
    lags: spec.nemeses[0]?.name === 'lag' && String(spec.nemeses[0].parameters.interruptions) !== 'none',
    isDefault: !String(spec.systemParameters.settings).includes('snapshot-count'),
  }));
  expect(runs).toContainEqual({ lags: true, isDefault: false });
  expect(runs).toContainEqual({ lags: false, isDefault: true });
  expect(runs).not.toContainEqual({ lags: true, isDefault: true });
});

test("the user's settings replace tunables, and another version gets the same tests", () => {
  const own = drawn('etcd', { settings: 'snapshot-count=7', version: '/opt/etcd' }, 3);
  const usual = drawn('etcd', {}, 3);
  for (const [i, { spec, systemParameters }] of own.entries()) {
    expect(ownSettings(systemParameters).filter(([name]) => name === 'snapshot-count')).toEqual([
      ['snapshot-count', '7'],
    ]);
    expect({ ...spec, systemParameters: {} }).toEqual({ ...usual[i]!.spec, systemParameters: {} });
  }
});

test('an invalid system, parameter or workload is rejected before any run', () => {
  expect(() => campaignOf('raft')).toThrow(/has no general campaign.*add 'virtual' to its `worlds`/);
  expect(() => campaignOf('etcd', { settings: 'oops' })).toThrow('settings: expected name=value');
  expect(() => campaignOf('etcd', { version: 'etcd-3.5' })).toThrow('expected the absolute path');
  expect(() => campaignOf('etcd', {}, ['watch', 'bank'])).toThrow('does not support workload bank');
});

test('anomalies that the model permits do not count as failures of a campaign', () => {
  const verdict = (valid: boolean, ...kinds: string[]) => ({
    valid,
    anomalies: kinds.map((kind) => ({ kind })),
    details: { model: 'read-committed' },
  });
  const verdicts = [verdict(true, 'G2-item'), verdict(false, 'G1a', 'lost-update', 'lost-append')];
  const line = withAllKinds({ line: { valid: false }, whole: { outcome: { verdicts } } } as never);
  expect(line.kinds).toEqual(['G1a', 'lost-append']);
});

test('a tunable parameter is drawn with the operations that it enables, unless the user has set it', () => {
  const long = (parameters: Readonly<Record<string, string>>) =>
    drawn('sqlite', parameters, 10).map(({ spec }) => ({
      isEnabled: spec.systemParameters['long-transactions'] === true,
      runs: JSON.stringify(spec.nemeses).includes('long-transaction'),
    }));
  expect(long({})).toContainEqual({ isEnabled: true, runs: true });
  expect(long({})).toContainEqual({ isEnabled: false, runs: false });
  expect(long({})).not.toContainEqual({ isEnabled: false, runs: true });
  expect(long({ 'long-transactions': 'false' }).filter(({ isEnabled }) => isEnabled)).toEqual([]);
});

test('with a previous release, PostgreSQL has standbys, and every second run of the survey is an upgrade', () => {
  const testsWith = (parameters: Readonly<Record<string, string>>) =>
    generalCampaign(registry, { system: 'postgres', parameters, upgradeFrom: '/opt/old', seeds: endless(1) })
      .tests;
  const topologies = (tests: ReturnType<typeof testsWith>) => [
    ...new Set(tests.map(({ resolved }) => (resolved as SystemTest).systemParameters.replication)),
  ];
  expect(topologies(testsWith({}))).toEqual(['streaming']);
  expect(topologies(testsWith({ replication: 'none' }))).toEqual(['none']);
  expect(topologies(campaignOf('postgres').tests)).toEqual(['none']);

  const all = testsWith({}).flatMap((planned) =>
    [...planned.scenarios!].map(([scenario, { weight }]) => ({ test: planned, scenario, weight, runs: 0 })),
  );
  const order: string[] = [];
  for (let next = nextInSurvey(all, new Set()); next; next = nextInSurvey(all, new Set())) {
    next.runs++;
    order.push(next.scenario);
  }
  expect(order.length).toBeGreaterThan(24);
  expect(order.map((scenario) => scenario === 'upgrades')).toEqual(order.map((_, i) => i % 2 === 0));
});

test('a campaign that keeps the configuration draws faults, but no variants or settings', () => {
  const parameters = { settings: 'work_mem=1MB' };
  const options = { system: 'postgres', parameters, seeds: seedRange(1, 1), keepsConfig: true };
  const { name, tests } = generalCampaign(registry, options);
  const specs = tests.flatMap(({ draw }) => [1, 2, 3, 4].map((seed) => draw!(seed).spec));
  const own = resolveSpec({ system: 'postgres', systemParameters: parameters, seed: 1 }, registry).spec;
  for (const { systemParameters } of specs) expect(systemParameters).toEqual(own.systemParameters);
  expect(specs.some(({ nemeses }) => nemeses.length > 0)).toBe(true);
  // It must not resume a campaign that drew settings.
  expect(name).not.toBe(campaignOf('postgres', parameters).name);
});

test('native runs that keep the configuration draw no settings from the list of the server', () => {
  const planned = campaignOf('etcd', {}, ['compare']).tests[0]!.resolved as SystemTest;
  const subject = {
    test: planned,
    settings: { a: [1] },
    resolve: () => planned,
    deploy: () => deployed(planned),
  } as never;
  const parameters = (keepsConfig: boolean) => drawSetup(subject, randomOf(1), keepsConfig).parameters;
  expect(parameters(true)).toEqual(planned.spec.systemParameters);
  expect(parameters(false)).not.toEqual(planned.spec.systemParameters);
});
