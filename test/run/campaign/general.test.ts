// @module-tag slow

import { expect, test } from 'vitest';
import { endless, type SeedPlan, seedRange } from '../../../src/core/spec/campaign/seed-plan.ts';
import { beyondAssumptions, resolveSpec, type SystemTest } from '../../../src/core/spec/resolve.ts';
import { parseDuration } from '../../../src/core/world/nanos.ts';
import { ownSettings } from '../../../src/core/world/server-parameters.ts';
import { generalCampaign } from '../../../src/run/campaign/general/general-campaign.ts';
import { Planner } from '../../../src/run/campaign/planner.ts';
import { withAllKinds } from '../../../src/run/campaign/run-report.ts';
import { registry } from '../../../src/run/registry.ts';
import { worldKeyOf } from '../../../src/run/snapshots/snapshot.ts';
import { linuxSystems } from '../../../src/systems/servers/registry.ts';

function campaignOf(system: string, parameters: Readonly<Record<string, string>> = {}, workloads?: string[]) {
  return generalCampaign(registry, { system, parameters, workloads, seeds: seedRange(1, 1) });
}

const causesIf = (fails: boolean) => (fails ? [{ symptom: 'lost' } as never] : []);

function drawn(system: string, parameters: Readonly<Record<string, string>>, seeds: number): SystemTest[] {
  return campaignOf(system, parameters).cells.flatMap(({ draw }) =>
    Array.from({ length: seeds }, (_, i) => draw!(i + 1) as SystemTest),
  );
}

test.each(Object.keys(linuxSystems))(
  '%s: every workload is drawn, within the model, as a spec that stands alone',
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
  const specs = drawn('etcd', {}, 40).map(({ spec }) => spec);
  expect(new Set(specs.map(({ nodes }) => nodes))).toEqual(new Set([1, 3, 5]));
  expect(new Set(specs.map(({ syncAtStart = false }) => syncAtStart)).size).toBe(2);
  expect(new Set(specs.map(({ rate }) => rate)).size).toBeGreaterThan(10);
  expect(new Set(specs.map(({ systemParameters }) => systemParameters.settings)).size).toBeGreaterThan(10);
  expect(specs.flatMap(({ nemeses }) => nemeses.map(({ name }) => name))).toEqual(
    expect.arrayContaining(['partition', 'kill', 'pause', 'disk', 'maintenance']),
  );
});

test('each array of a workload has every kind of fault, trials at sites and a run without faults', () => {
  for (const { draw } of campaignOf('etcd').cells) {
    const runs = Array.from({ length: 96 }, (_, i) => JSON.stringify(draw!(96 + i).spec.nemeses));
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
    expect(runs.some((run) => !/"name":"(disk|kill|partition|lag|sites)"|retry/.test(run))).toBe(true);
  }
});

test('the first runs of the cells differ in their faults, and do not depend on which cells are selected', () => {
  const first = campaignOf('postgres').cells.map(({ draw }) => draw!(1).spec);
  const runs = first.map(({ nemeses }) => JSON.stringify(nemeses));
  expect(runs.filter((run) => run.includes('"sites"')).length).toBeGreaterThan(1);
  expect(runs.filter((run) => run.includes('["retry"]')).length).toBeGreaterThan(0);
  expect(campaignOf('postgres').cells.some(({ kindOf }) => kindOf!(1).endsWith('/no faults'))).toBe(true);
  expect(first).toContainEqual(campaignOf('postgres', {}, ['bank']).cells[1]!.draw!(1).spec);
});

test('16 seeds of a slow system can share the snapshot of one boot, although their faults and rates differ', () => {
  const { draw } = campaignOf('zookeeper', {}, ['register']).cells[0]!;
  const tests = Array.from({ length: 96 }, (_, i) => draw!(i + 1) as SystemTest);
  // Only a run with nemeses polls for leaders, so a run without them has another world. So has a single node.
  const boots = tests.map(({ spec }, i) => `${Math.floor(i / 16)} ${spec.nodes} ${spec.nemeses.length > 0}`);
  const firstAlike = (all: string[]) => all.map((one) => all.indexOf(one));
  expect(firstAlike(tests.map(worldKeyOf))).toEqual(firstAlike(boots));
  expect(boots.some((boot) => boot.endsWith('false'))).toBe(true);
  expect(new Set(tests.map(({ spec }) => JSON.stringify(spec.nemeses))).size).toBeGreaterThan(24);
  expect(new Set(tests.map(({ spec }) => spec.rate)).size).toBeGreaterThan(16);
});

test('a parameter leaves out the variants that contradict it', () => {
  const levels = (system: string, parameters: Readonly<Record<string, string>>) =>
    campaignOf(system, parameters, ['sql']).cells.map(({ resolved }) => {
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

test('cells share the simulator events, and a cell that repeats its findings gets less', () => {
  const { cells } = generalCampaign(registry, {
    system: 'etcd',
    parameters: {},
    workloads: ['register', 'set', 'lock', 'lease'],
    seeds: endless(1),
  });
  const planner = new Planner(new Map(cells.map((cell) => [cell.resolved.spec.workload, cell])));
  const runs: Record<string, number> = { register: 0, set: 0, lock: 0, lease: 0 };
  for (let i = 0; i < 300; i++) {
    const { cell, seeds } = planner.next(1, 1)!;
    const fails = cell === 'lease' || (cell === 'lock' && runs.lock! % 2 === 0);
    const events = cell === 'set' ? 200_000 : 50_000;
    planner.note(
      {
        cell,
        seed: seeds[0]!,
        operations: 0,
        faults: 0,
        events,
        nanos: 0,
        valid: !fails,
        causes: causesIf(fails),
      },
      1,
      fails,
    );
    runs[cell]!++;
  }
  expect(runs.set! / runs.register!).toBeCloseTo(1 / 4, 1);
  expect(runs.lock! / runs.register!).toBeLessThan(1 / 2);
  expect(runs.lease!).toBeLessThan(runs.lock!);
  const repeats = runs.lease! + runs.lock! / 2;
  expect(repeats / (runs.register! + 4 * runs.set! + runs.lock! + runs.lease!)).toBeCloseTo(1 / 8, 1);
});

test('a costly kind of run gets no more work than the usual kind, unless the seeds have an end', () => {
  const shareOfSites = (seeds: SeedPlan) => {
    const [cell] = generalCampaign(registry, {
      system: 'etcd',
      parameters: {},
      workloads: ['set'],
      seeds,
    }).cells;
    const planner = new Planner(new Map([['set', cell!]]));
    const work = { sites: 0, all: 0 };
    for (let i = 0; i < 150; i++) {
      const { spec, seeds } = planner.next(1, 1)!;
      const triesSites = spec.nemeses.some(({ name }) => name === 'sites');
      const events = triesSites ? 200_000 : 50_000;
      planner.note({ cell: 'set', seed: seeds[0]!, operations: 0, faults: 0, events, nanos: 0, valid: true });
      work.all += events;
      if (triesSites) work.sites += events;
    }
    return work.sites / work.all;
  };
  expect(shareOfSites(endless(1))).toBeCloseTo(3 / 7, 1);
  expect(shareOfSites(seedRange(1, 1_000))).toBeCloseTo(3 / 4, 1);
});

test('a workload gets the kinds of run whose effects it can observe', () => {
  const modes = (system: string, workload: string) => {
    const { kindOf } = campaignOf(system, {}, [workload]).cells[0]!;
    const kinds = [...new Set(Array.from({ length: 32 }, (_, i) => kindOf!(i)))];
    return (mode: string) => kinds.filter((kind) => kind.endsWith(`/${mode}`)).length;
  };
  const [set, register, append] = ['set', 'register', 'append'].map((workload) => modes('etcd', workload));
  expect([set!('lag'), register!('lag'), modes('sqlite', 'sql')('lag')]).toEqual([3, 3, 0]);
  expect([set!('power losses'), register!('power losses')]).toEqual([1, 0]);
  expect([set!('no faults'), append!('no faults')]).toEqual([3, 4]);
  expect([set!('retry'), modes('zookeeper', 'set')('retry')]).toEqual([1, 0]);
  const corruptions = [set!, modes('nats', 'set'), modes('nats', 'register')].map((one) => one('corruption'));
  expect(corruptions).toEqual([0, 2, 0]);
});

test('a run with a lagging node never has the default size of the log, but other runs may', () => {
  const runs = drawn('etcd', {}, 40).map(({ spec }) => ({
    lags: spec.nemeses.some(({ name }) => name === 'lag'),
    isDefault: !String(spec.systemParameters.settings).includes('snapshot-count'),
  }));
  expect(runs).toContainEqual({ lags: true, isDefault: false });
  expect(runs).toContainEqual({ lags: false, isDefault: true });
  expect(runs).not.toContainEqual({ lags: true, isDefault: true });
});

test('an outage of all nodes comes within the run, and corruption has runs of its own', () => {
  const specs = drawn('nats', {}, 32).map(({ spec }) => spec);
  const withOutage = specs.filter(({ nemeses, timeLimit }) =>
    nemeses.some(
      ({ name, parameters: { targets, duration, interval } }) =>
        `${name} ${targets} ${duration}` === 'disk all 10ms' &&
        1.5 * parseDuration(`${interval}`, 'interval') < timeLimit,
    ),
  );
  expect(withOutage.length / specs.length).toBeGreaterThan(1 / 16);
  const corrupting = specs.filter(({ nemeses }) => JSON.stringify(nemeses).includes('bit-flip'));
  expect(corrupting.length / specs.length).toBeGreaterThan(1 / 16);
  for (const { nodes, nemeses } of corrupting) {
    expect(nodes).toBeGreaterThanOrEqual(3);
    expect(JSON.stringify(nemeses)).not.toMatch(/lose-unsynced|"kill"|"sites"/);
  }
});

test('seeds whose faults only repeat a finding are mostly skipped, unless the seeds have an end', () => {
  const repeats = (seeds: SeedPlan) => {
    const [cell] = generalCampaign(registry, {
      system: 'postgres',
      parameters: {},
      workloads: ['set'],
      seeds,
    }).cells;
    const planner = new Planner(new Map([['set', cell!]]));
    return Array.from({ length: 120 }, () => {
      const { spec, seeds } = planner.next(1, 1)!;
      const fails = /lose-unsynced|power-loss/.test(JSON.stringify(spec.nemeses));
      planner.note(
        {
          cell: 'set',
          seed: seeds[0]!,
          operations: 0,
          faults: 0,
          events: 0,
          nanos: 0,
          valid: !fails,
          causes: causesIf(fails),
        },
        1,
        fails,
      );
      return fails;
    }).filter(Boolean).length;
  };
  expect(repeats(endless(1))).toBeLessThan(0.7 * repeats(seedRange(1, 1_000)));
});

test('a cell uses snapshots only while most of its runs have passed', () => {
  const options = { system: 'zookeeper', parameters: {}, workloads: ['set'], seeds: seedRange(1, 9) };
  const planner = new Planner(new Map([['set', generalCampaign(registry, options).cells[0]!]]));
  const skipped = [true, false, true, true].map((valid) => {
    const { cell, seeds, skipsSnapshots } = planner.next(1, 1)!;
    planner.note({ cell, seed: seeds[0]!, operations: 0, faults: 0, events: 0, nanos: 0, valid });
    return skipsSnapshots;
  });
  expect(skipped).toEqual([true, false, true, false]);
});

test("the user's settings replace tunables, and another version meets the same tests", () => {
  const own = drawn('etcd', { settings: 'snapshot-count=7', version: '/opt/etcd' }, 3);
  const usual = drawn('etcd', {}, 3);
  for (const [i, { spec, systemParameters }] of own.entries()) {
    expect(ownSettings(systemParameters).filter(([name]) => name === 'snapshot-count')).toEqual([
      ['snapshot-count', '7'],
    ]);
    expect({ ...spec, systemParameters: {} }).toEqual({ ...usual[i]!.spec, systemParameters: {} });
  }
});

test('mistakes are rejected before any run', () => {
  expect(() => campaignOf('raft')).toThrow('has no general campaign');
  expect(() => campaignOf('etcd', { settings: 'oops' })).toThrow('settings: expected name=value');
  expect(() => campaignOf('etcd', { version: 'etcd-3.5' })).toThrow('expected the absolute path');
  expect(() => campaignOf('etcd', {}, ['watch', 'bank'])).toThrow('does not support workload bank');
});

test('anomalies that the model permits are no failures of a campaign', () => {
  const verdict = (valid: boolean, ...kinds: string[]) => ({
    valid,
    anomalies: kinds.map((kind) => ({ kind })),
    details: { model: 'read-committed' },
  });
  const verdicts = [verdict(true, 'G2-item'), verdict(false, 'G1a', 'lost-update', 'lost-append')];
  const line = withAllKinds({ line: { valid: false }, whole: { outcome: { verdicts } } } as never);
  expect(line.kinds).toEqual(['G1a', 'lost-append']);
});

test('tunables draw parameters too, with the operations that they enable, unless the user has set them', () => {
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
