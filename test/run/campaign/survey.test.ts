// @module-tag slow
import { appendFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { drawFields, drawLines } from '../../../src/cli/reports/campaign-draws.ts';
import { endless, seedRange } from '../../../src/core/spec/campaign/seed-plan.ts';
import type { TestSpec } from '../../../src/core/spec/test-spec.ts';
import type { Chunk, RunSummary } from '../../../src/run/campaign/chunk.ts';
import { generalCampaign } from '../../../src/run/campaign/general/general-campaign.ts';
import { CampaignRun } from '../../../src/run/campaign/run-campaign.ts';
import { registryWith } from '../../../src/run/user-files/registry-with.ts';
import { Store } from '../../../src/store/store.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { fakeExecutor, report } from './fake-executor.ts';

const temporary = temporaryFolder();
let names = 0;

/** Writes a file store that is never started. Its stateless role comes first. */
function fileStore() {
  const [system, program] = [temporary(`files-${++names}.mjs`), temporary(`server-${names}`)];
  writeFileSync(program, 'version 1');
  writeFileSync(
    system,
    `export const system = {
      name: 'files', about: 'a file store', worlds: ['virtual'],
      assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
      guarantees: { safety: ['linearizable'], liveness: ['progress', 'majority-progress'] },
      serves: { register: ['read', 'write'], set: ['add', 'read'] },
      deploy: () => ({
        roles: {
          filer: { nodes: 1, clients: true },
          etcd: { nodes: 1, dependency: true },
          master: { nodes: 3, leader: true, tolerates: 'minority' },
          volume: { nodes: 3, stores: true },
        },
        startsWithin: 1e9,
        defaults: { rate: 7 },
        processes: () => [{ name: 'server', command: ['sh', ${JSON.stringify(program)}] }],
        ready: async () => true,
        leads: async () => true,
        newClient: () => ({}),
      }),
    };`,
  );
  return { system, program };
}

interface Options {
  readonly runs: number;
  readonly store?: string;
  readonly threads?: number;
  readonly seeds?: ReturnType<typeof endless>;
  /** Changes the result of a run. */
  readonly result?: (chunk: Chunk) => Partial<RunSummary>;
}

async function campaignOn(
  system: string,
  { runs, store: name, threads = 1, seeds = endless(1), result }: Options,
) {
  const store = new Store(name ?? temporary(`store-${++names}`));
  store.prepare();
  const campaign = generalCampaign(await registryWith({ system }), { system, parameters: {}, seeds });
  const run = new CampaignRun({ ...campaign, stop: { runs } }, store, true);
  const specs: TestSpec[] = [];
  await run.perform({
    ...fakeExecutor(() => undefined),
    capacity: () => threads,
    async perform(chunk) {
      specs.push(chunk.spec);
      const { line, took } = report(chunk, chunk.seeds[0]!, undefined);
      return [
        {
          line: { ...line, failover: 2e9, nanos: chunk.spec.timeLimit, struck: {}, ...result?.(chunk) },
          took,
        },
      ];
    },
  });
  return {
    probes: specs.filter(({ seed }) => seed === 'failover'),
    specs: specs.filter(({ seed }) => seed !== 'failover'),
    failover: campaign.cells[0]!.failover!.measured,
    summary: drawLines(run.tally, campaign.cells).join('\n'),
    untested: drawFields(run.tally, campaign.cells).untested as string[],
  };
}

const faultsOf = ({ nemeses }: TestSpec) =>
  nemeses.map(({ name, parameters: { kinds, hosts, restart } }) =>
    [restart === false ? 'loss' : name === 'disk' ? (kinds as string[])[0] : name, hosts].join(' '),
  );

test.each([1, 500, 77_000])(
  'from seed %i, the first run cuts the power of the role with the data, under a steady load that notices losses',
  async (seed) => {
    const { specs } = await campaignOn(fileStore().system, { runs: 2, seeds: endless(seed) });
    expect(specs[0]).toMatchObject({ workload: 'set', rate: 7 });
    expect(specs[0]!.burst ?? 0).toBe(0);
    expect(faultsOf(specs[0]!)[0]).toBe('lose-unsynced volume');
    expect(faultsOf(specs[1]!)).toEqual(['churn master']);
  },
);

test.each([1, 4])(
  'on %i threads, twelve runs give every role every kind of fault, and every workload a turn',
  async (threads) => {
    const { specs, summary, untested } = await campaignOn(fileStore().system, { runs: 12, threads });
    const faults = specs.flatMap(faultsOf);
    const onTested = ['lose-unsynced', 'eio', 'slow', 'clock'].flatMap((kind) =>
      ['filer', 'master', 'volume'].map((role) => `${kind} ${role}`),
    );
    const onAll = ['partition', 'kill', 'pause', 'maintenance'].flatMap((kind) =>
      ['filer', 'master', 'volume', 'etcd'].map((role) => `${kind} ${role}`),
    );
    expect(faults).toEqual(expect.arrayContaining([...onTested, ...onAll, 'loss master']));
    expect(faults).not.toContain('lose-unsynced etcd');
    expect(new Set(specs.map(({ workload }) => workload))).toEqual(new Set(['set', 'register']));
    expect(untested).toEqual([]);
    expect(summary).toContain('every kind of fault was tested');
  },
);

test('a campaign that ends during its survey says what it has left out', async () => {
  const { summary, untested } = await campaignOn(fileStore().system, { runs: 1 });
  expect(untested).toEqual(expect.arrayContaining(['pauses on etcd', 'lost minority on master', 'churn']));
  expect(untested).not.toContain('power losses on volume');
  expect(summary).toMatch(/not tested: \w.* on .* more, which --json lists/);
});

test('a fault that had no effect is dealt again, and then counts as untested', async () => {
  const result = () => ({ struck: { 'role:volume:powerLosses': 0 } });
  const { specs, untested } = await campaignOn(fileStore().system, { runs: 14, result });
  expect([0, 2].map((i) => faultsOf(specs[i]!)[0])).toEqual(Array(2).fill('lose-unsynced volume'));
  expect(untested).toEqual(['power losses on volume']);
});

test('only a changed system, a damaged file or a fixed set of seeds measures the failover time again', async () => {
  const { system, program } = fileStore();
  const store = temporary('kept');
  const probes = async (seeds = endless(1)) => {
    const result = await campaignOn(system, { runs: 1, store, seeds });
    expect(result.failover).toBe(2e9);
    return result.probes.length;
  };
  expect([await probes(), await probes(endless(900)), await probes(seedRange(1, 1))]).toEqual([1, 0, 1]);
  for (const changed of [program, system]) {
    appendFileSync(changed, '\n');
    expect([await probes(), await probes()]).toEqual([1, 0]);
  }
  for (const file of readdirSync(join(store, 'failover'))) writeFileSync(join(store, 'failover', file), '{');
  expect(await probes()).toBe(1);
});

test('a probe that has found a violation runs again in the next campaign', async () => {
  const { system } = fileStore();
  const result = ({ spec }: Chunk) =>
    spec.seed === 'failover' ? { valid: false, kinds: ['stale-read'] } : {};
  for (const _ of [1, 2])
    expect((await campaignOn(system, { runs: 1, store: temporary('failed'), result })).probes).toHaveLength(
      1,
    );
});
