// @module-tag slow
import { expect, test } from 'vitest';
import { endless } from '../../../src/core/spec/campaign/seed-plan.ts';
import { resolveSpec } from '../../../src/core/spec/resolve.ts';
import { generalCampaign } from '../../../src/run/campaign/general/general-campaign.ts';
import { testsReplication } from '../../../src/run/campaign/general/kinds.ts';
import { RepeatedCrashes } from '../../../src/run/campaign/repeated-crashes.ts';
import { Scheduler } from '../../../src/run/campaign/scheduler.ts';
import { runSpec } from '../../../src/run/perform/run-spec.ts';
import { registry } from '../../../src/run/registry.ts';
import { program, TRACING } from '../../suite/requirements.ts';

function cellOf(system: string, parameters = {}, workload = 'set') {
  return generalCampaign(registry, { system, parameters, workloads: [workload], seeds: endless(1) })
    .cells[0]!;
}

function seedsOf({ kindOf }: ReturnType<typeof cellOf>, kind: string) {
  return Array.from({ length: 400 }, (_, i) => i + 1).filter((seed) => kindOf!(seed) === kind);
}

test('replication gets half of the time of a cluster from the first runs on, and none of a single server', () => {
  const kindsOf = (cell: ReturnType<typeof cellOf>) => {
    const scheduler = new Scheduler(new Map([['cell', cell]]));
    return Array.from({ length: 12 }, () => {
      const chunk = scheduler.next(1, 1)!;
      scheduler.record({ cell: 'cell', seed: chunk.seeds[0]!, valid: true, events: 1_000 } as never, 100);
      scheduler.release(chunk);
      return cell.kindOf!(chunk.seeds[0]!);
    }).filter(testsReplication);
  };
  const kinds = kindsOf(cellOf('etcd'));
  expect(kinds).toHaveLength(6);
  expect(kinds).toEqual(expect.arrayContaining(['membership', 'mixed faults', 'churn by crashes']));
  expect(kindsOf(cellOf('sqlite', {}, 'sql'))).toEqual([]);
});

test('mixed faults overlap on three and five nodes, although the default is three', () => {
  const cell = cellOf('nats');
  const specs = seedsOf(cell, 'mixed faults').map((seed) => cell.draw!(seed).spec);
  expect(new Set(specs.map(({ nodes }) => nodes))).toEqual(new Set([3, 5]));
  expect(specs.map(({ nemeses }) => nemeses.map(({ name }) => name))).toContainEqual(
    expect.arrayContaining(['partition', 'kill', 'pause']),
  );
  expect(cell.kinds!.has('membership')).toBe(false);
});

test('a longer probe follows if the first sees no failover, and its result scales the runs', async () => {
  const cell = cellOf('etcd');
  const [seed] = seedsOf(cell, 'mixed faults');
  const before = cell.draw!(seed!).spec;
  const limits: number[] = [];
  for (let i = 0; i < 2; i++)
    await cell.failover!.measure(async ({ timeLimit }) =>
      limits.push(timeLimit) === 1 ? {} : { failover: 9.95e9 },
    );
  const after = cell.draw!(seed!).spec;
  expect(limits).toEqual([4e9, 12e9]);
  expect(after.failover).toBe(10e9);
  expect(after.timeLimit).toBeGreaterThan(8 * before.timeLimit);
});

test.runIf(TRACING.isMet() && program('etcd').isMet())(
  "the measured failover time follows etcd's election timeout, and a run with churn replays",
  async () => {
    const run = async (spec: object) => (await runSpec(resolveSpec(spec as never, registry))).outcome;
    const [fast, slow] = [300, 1_500].map((ms) =>
      cellOf('etcd', { settings: `election-timeout=${ms};heartbeat-interval=50` }),
    );
    for (const cell of [fast!, slow!]) await cell.failover!.measure(async (spec) => (await run(spec)).counts);
    expect(fast!.failover!.measured).toBeLessThan(1.2e9);
    expect(slow!.failover!.measured).toBeGreaterThanOrEqual(1.4e9);
    const spec = { ...fast!.draw!(seedsOf(fast!, 'churn by delays')[0]!).spec, nodes: 3, timeLimit: 3e9 };
    const first = await run(spec);
    expect(first.valid).toBe(true);
    expect((await run(spec)).fingerprint).toBe(first.fingerprint);
  },
);

test('the faults before a repeated crash are left out for a while', () => {
  const crashes = new RepeatedCrashes();
  const crash = (...faults: string[]) =>
    crashes.add({ causes: [{ kind: 'crashed', symptom: 'panic', faults }] } as never);
  crash('kill', 'partition');
  crash('power loss');
  expect(crashes.faults.size).toBe(0);
  crash('clock skew', 'kill');
  expect(crashes.faults).toEqual(new Set(['process/kill', 'disk/lose-unsynced', 'maintenance/restart']));
  const cell = cellOf('etcd');
  const drawn = (avoided?: typeof crashes.faults) =>
    JSON.stringify(
      ['mixed faults', 'churn by crashes'].flatMap((kind) =>
        seedsOf(cell, kind).map((seed) => cell.draw!(seed, avoided).spec.nemeses),
      ),
    );
  expect(drawn()).toMatch(/"kill"/);
  expect(drawn(crashes.faults)).not.toMatch(/"kill"|vote|power-loss|lose-unsynced/);
  expect(drawn(crashes.faults)).toMatch(/"partition".*"churn"/);
  for (let i = 0; i < 24; i++) crashes.add({} as never);
  expect(crashes.faults.size).toBe(0);
});
