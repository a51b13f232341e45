// @module-tag slow

import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { STRIKES } from '../../../nemeses/churn/strikes.ts';
import { readGeneralCampaign } from '../../../src/cli/flags/general-campaign.ts';
import { endless } from '../../../src/core/spec/campaign/seed-plan.ts';
import { beyondAssumptions, type SystemTest } from '../../../src/core/spec/resolve.ts';
import { FailoverMeter } from '../../../src/run/perform/failover-meter.ts';
import { registry } from '../../../src/run/registry.ts';
import { generalCampaign } from '../../../src/search/campaign/general/general-campaign.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { UNGUIDED } from './fake-executor.ts';

const temporary = temporaryFolder();

function testOf(system: string, parameters = {}, workload = 'set') {
  return generalCampaign(registry, { system, parameters, workloads: [workload], seeds: endless(1) })
    .tests[0]!;
}

function seedsOf({ scenarioOf }: ReturnType<typeof testOf>, kind: string, length = 200) {
  return Array.from({ length }, (_, i) => i + 1).filter((seed) => scenarioOf!(seed) === kind);
}

test.each([{}, { nodes: 'crash-stop' }, { network: 'reliable' }, { timing: 'synchronous' }] as const)(
  'no mix leaves the model %o, or loses more than one minority of the members',
  (limits) => {
    const etcd = registry.systems.etcd!;
    const assumes = { ...etcd.assumes, ...limits };
    const systems = { etcd: { ...etcd, assumes, assumesWith: () => assumes } };
    const options = { system: 'etcd', parameters: {}, workloads: ['set'], seeds: endless(1) };
    const { draw } = generalCampaign({ ...registry, systems }, options).tests[0]!;
    const removals = Array.from({ length: 80 }, (_, seed) => {
      const drawn = draw!(seed, UNGUIDED);
      expect(beyondAssumptions(drawn as SystemTest)).toEqual([]);
      return drawn.spec.nemeses.filter(
        ({ name, parameters }) => name === 'membership' || parameters.restart === false,
      ).length;
    });
    expect(Math.max(...removals)).toBe(1);
  },
);

test("a user's workload gets the scenarios of the workload that it is like", async () => {
  const file = temporary('own.mjs');
  writeFileSync(file, "export const workload = { like: 'set', generator: () => ({}), checkers: () => [] };");
  const [own, set] = (
    await readGeneralCampaign('etcd', { workload: [file, 'set'], store: 'missing' } as never)
  ).tests;
  expect(own!.draw!(1).spec.workload).toBe(file);
  // The checks after a restore know only the built-in workloads.
  expect([...own!.scenarios!.keys()]).toEqual(
    [...set!.scenarios!.keys()].filter((name) => name !== 'restores'),
  );
});

test.each([
  [true, [9, 2, 3], 3],
  [true, [2, null, 3], 3],
  [true, [null, null, 3], undefined],
  [false, [1, 8, 1], 8],
  [false, [1, 8, null], undefined],
])('with leaders %s, the waits %j give the failover time %s', (hasLeaders, waits, expected) => {
  let leader = 0;
  const meter = new FailoverMeter(
    () => (hasLeaders ? [`n${leader}`] : []),
    (f) => f === 'add',
  );
  const send = (f: string, type: string, time: number) =>
    meter.onEvent({ f, type, time, process: 0 } as never);
  for (const [i, wait] of waits.entries()) {
    send('process/pause', 'invoke', 20 * i);
    send('add', 'invoke', 20 * i + (wait ?? 1));
    if (wait !== null) leader++;
    send('add', wait === null ? 'info' : 'ok', 20 * i + (wait ?? 1));
    send('process/resume', 'invoke', 20 * i + 10);
  }
  expect(meter.results().counts?.failover).toBe(expected);
});

test("a campaign's first churn runs try every way to depose a leader, whatever their seeds", () => {
  const planned = testOf('etcd');
  const [seed] = seedsOf(planned, 'churn');
  const kinds = [0, 1, 2, 3].flatMap((earlier) => {
    const guidance = { ...UNGUIDED, scenarioRuns: new Map([['churn', earlier]]) };
    return planned.draw!(seed!, guidance).spec.nemeses[0]!.parameters.kinds;
  });
  expect(new Set(kinds)).toEqual(new Set(Object.keys(STRIKES)));
});

test('the faults of a swarm overlap, and on several sizes, although the default is three', () => {
  const planned = testOf('nats');
  const specs = seedsOf(planned, 'swarm', 1_000).map((seed) => planned.draw!(seed).spec);
  expect(specs.map(({ nodes }) => nodes)).toEqual(expect.arrayContaining([3, 5]));
  expect(specs.map(({ nemeses }) => nemeses.map(({ name }) => name))).toContainEqual(
    expect.arrayContaining(['partition', 'kill', 'clock', 'disk']),
  );
  expect(planned.scenarios!.has('membership')).toBe(false);
});

test("the probe's pauses outlast Patroni's lease", async () => {
  const durations: unknown[] = [];
  await testOf('postgres', { replication: 'sync' }).failover!.measure(async ({ nemeses }) => {
    durations.push(nemeses[0]!.parameters.duration);
    return {};
  });
  expect(durations).toEqual(['45s']);
});

test('a longer probe follows if the first sees no failover, and its result scales the runs', async () => {
  const planned = testOf('etcd');
  const [seed] = seedsOf(planned, 'churn');
  const before = planned.draw!(seed!).spec;
  const limits: number[] = [];
  for (let i = 0; i < 2; i++)
    await planned.failover!.measure(async ({ timeLimit }) =>
      limits.push(timeLimit) === 1 ? {} : { failover: 9.95e9 },
    );
  const after = planned.draw!(seed!).spec;
  expect(limits).toEqual([8e9, 22e9]);
  expect(after.failover).toBe(10e9);
  expect(after.timeLimit).toBeGreaterThan(6 * before.timeLimit);
});
