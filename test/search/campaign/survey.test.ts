// @module-tag slow
import { appendFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Chalk } from 'chalk';
import { expect, test } from 'vitest';
import { progressLine } from '../../../src/cli/reports/campaign-progress.ts';
import { campaignReport } from '../../../src/cli/reports/campaign-report.ts';
import { resultOf } from '../../../src/cli/reports/campaign-result.ts';
import type { CoverageReport } from '../../../src/core/code-coverage/report.ts';
import { endless, seedCount, seedRange } from '../../../src/core/spec/campaign/seed-plan.ts';
import { withStrictMode } from '../../../src/core/spec/resolve.ts';
import type { TestSpec } from '../../../src/core/spec/test-spec.ts';
import type { Entry } from '../../../src/findings/entry.ts';
import type { RunSummary } from '../../../src/findings/run-summary.ts';
import { registryWith } from '../../../src/run/user-files/registry-with.ts';
import { generalCampaign } from '../../../src/search/campaign/general/general-campaign.ts';
import { CampaignRun } from '../../../src/search/campaign/run-campaign.ts';
import { WatchedCampaign } from '../../../src/search/campaign/watched-campaign.ts';
import type { Chunk } from '../../../src/search/executor/chunk.ts';
import { Store } from '../../../src/store/store.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { reportOf } from '../../report/coverage/reports.ts';
import { fakeExecutor, hitsOf, report } from './fake-executor.ts';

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
  readonly strict?: boolean;
  readonly known?: readonly Entry[];
  /** The behaviours of the nth run. */
  readonly behaviours?: (n: number) => number[];
  readonly coverage?: CoverageReport;
  /** Changes the result of a run. */
  readonly result?: (chunk: Chunk) => Partial<RunSummary>;
}

async function campaignOn(
  system: string,
  {
    runs,
    store: name,
    threads = 1,
    seeds = endless(1),
    result,
    strict,
    known,
    behaviours,
    coverage,
  }: Options,
) {
  const store = new Store(name ?? temporary(`store-${++names}`));
  store.prepare();
  const campaign = generalCampaign(await registryWith({ system }), { system, parameters: {}, seeds });
  const tests = campaign.tests.map((planned) =>
    strict ? { ...planned, resolved: withStrictMode(planned.resolved) } : planned,
  );
  const run = new CampaignRun(
    { ...campaign, tests, stop: { runs, time: Number.isFinite(seedCount(seeds)) ? undefined : 600e9 } },
    store,
    true,
    known,
    { extension: 'add members' },
  );
  const phases: string[] = [];
  const specs: TestSpec[] = [];
  await run.perform({
    ...fakeExecutor(() => undefined),
    capacity: () => threads,
    async perform(chunk) {
      specs.push(chunk.spec);
      phases.push(progressLine(run, { where: '' }).split(' · ')[0]!);
      const { line, took } = report(chunk, chunk.seeds[0]!, undefined);
      return [
        {
          line: { ...line, failover: 2e9, struck: hitsOf(chunk.spec), ...result?.(chunk) },
          took,
          behaviours: behaviours?.(specs.length),
        },
      ];
    },
  });
  const [own, stored] = [run.state, new WatchedCampaign(store.folder, campaign.name).poll()].map((state) => {
    const result = resultOf({ ...state, coverage }, { store, momus: 'momus' });
    return {
      exitCode: result.exitCode,
      summary: campaignReport(result, { paint: new Chalk({ level: 0 }), width: 100 }),
    };
  });
  // The pages read the store.
  expect(stored).toEqual(own);
  const { exitCode, summary } = own!;
  return {
    exitCode,
    findings: run.tally.findings.all,
    phases: [...new Set(phases)],
    summary,
    verdict: summary.slice(summary.search(/^[✓✗?] \w/m)).replaceAll('\n', ' '),
    probes: specs.filter(({ seed }) => seed === 'failover'),
    specs: specs.filter(({ seed }) => seed !== 'failover'),
    failover: campaign.tests[0]!.failover!.measured,
    untested: run.tally.coverage.gaps().map(({ fault, label }) => fault?.name ?? label),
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
    expect(summary).not.toMatch(/not tested|too short/);
  },
);

test('the survey gives every workload failovers under a steady load, even one that hides losses', async () => {
  const { specs, summary } = await campaignOn(fileStore().system, { runs: 14 });
  const failovers = specs.filter(({ nemeses: [first] }) =>
    ['leader', 'pause,isolate,kill'].includes(String(first?.parameters.kinds ?? first?.parameters.targets)),
  );
  expect(new Set(failovers.map((spec) => faultsOf(spec)[0]))).toEqual(
    new Set(['pause master', 'churn master']),
  );
  expect(new Set(failovers.map(({ workload }) => workload))).toEqual(new Set(['set', 'register']));
  for (const { rate, burst = 0 } of failovers) expect([rate >= 7, burst]).toEqual([true, 0]);
  expect(summary).toMatch(/^cluster sizes: 8;/m);
});

test('a campaign that ends during its survey says what it has left out', async () => {
  const { summary, verdict, untested, exitCode } = await campaignOn(fileStore().system, { runs: 1 });
  expect(untested).toEqual(expect.arrayContaining(['pauses on etcd', 'lost minority on master', 'churn']));
  expect(untested).not.toContain('power losses on volume');
  expect(summary).toMatch(
    /^ +power .*\nfaults +loss .*\nvolume +1 .*\nmaster +1 .*\nfiler +[01] .*\netcd +- /,
  );
  expect(summary).toMatch(
    /incomplete search: not tested: .*disk\serrors\son\s.*filer.*the\sworkload\sregister\s\[untested\]/s,
  );
  expect(verdict).toMatch(
    /^✓ no finding\. The campaign was too short: it did not test \w.* --budget \d+[mh]$/,
  );
  expect(exitCode).toBe(0);
});

test('strict mode rejects a gap in the survey', async () => {
  const rejected = await campaignOn(fileStore().system, { runs: 1, strict: true });
  expect(rejected).toMatchObject({
    exitCode: 2,
    verdict: expect.stringMatching(/^\? no verdict.*too short/),
  });
});

test('a campaign whose runs all end in a known crash before their first operation has no verdict', async () => {
  const { system } = fileStore();
  const result = () => ({ valid: false, kinds: ['crashed'], operations: 0 });
  const { findings } = await campaignOn(system, { runs: 2, result });
  const known = findings.map(({ id, subject, traits }) => ({ id, subject, reason: 'reported', ...traits }));
  expect(await campaignOn(system, { runs: 2, result, known })).toMatchObject({
    exitCode: 2,
    verdict: expect.stringMatching(/^\? no verdict, because no run tested anything/),
  });
});

test('a campaign whose runs all end in a known crash before their final reads has no verdict', async () => {
  const { system } = fileStore();
  const crash = { valid: false, kinds: ['crashed'], lacksFinalReads: true } as const;
  const { findings } = await campaignOn(system, { runs: 2, result: () => crash });
  const known = findings.map(({ id, subject, traits }) => ({ id, subject, reason: 'reported', ...traits }));
  expect(await campaignOn(system, { runs: 2, result: () => crash, known })).toMatchObject({
    exitCode: 2,
    verdict: expect.stringMatching(/^\? no verdict, because no run reached its final reads/),
  });
  const result = ({ spec }: Chunk) => (spec.nemeses[0]!.name === 'churn' ? {} : crash);
  expect(await campaignOn(system, { runs: 2, result, known })).toMatchObject({ exitCode: 0 });
});

test('a campaign whose servers never start gives up, and blames neither its budget nor the system', async () => {
  const result = () =>
    ({ valid: 'crashed', kinds: ['no such program'], operations: 0, struck: undefined }) as const;
  const { specs, summary, exitCode } = await campaignOn(fileStore().system, { runs: 50, result });
  expect([specs.length, exitCode]).toEqual([6, 70]);
  expect(summary).toMatch(/^findings\n.*never started\n\? no verdict.*--nemesis\snone$/s);
});

test('after the survey, the advice depends on whether the last runs have shown anything new', async () => {
  const { system } = fileStore();
  const growing = await campaignOn(system, { runs: 30, behaviours: (n) => [0, n] });
  expect(growing.verdict).toBe(
    '✓ no finding. The campaign was still reaching new behaviour: the last 10 runs added 10 of 31 kinds of log messages, errors and crash sites. Run longer: --budget 30m',
  );
  expect(growing.summary.split('\n').length).toBeLessThanOrEqual(20);
  expect(growing.phases).toEqual(['measuring the failover time', 'trying each fault once', 'searching']);
  const shallow = await campaignOn(system, { runs: 30, behaviours: () => [1] });
  expect(shallow.verdict).toMatch(
    /^✓ no finding\. The campaign was too short for rare bugs: only \d runs? tested .* on \w+\. Run longer/,
  );
  const everyFault = Object.assign({}, ...shallow.specs.map(hitsOf));
  const flat = await campaignOn(system, {
    runs: 30,
    result: () => ({ struck: everyFault }),
    behaviours: (n) => [Math.min(n, 15)],
  });
  expect(flat.verdict).toMatch(/^✓ no finding\. The last 10 runs showed nothing new\. .* add members\.$/);
});

test.each([
  [900, /^✓ no finding\. Code coverage was still growing: the last 10 runs added 9% of it\. Run longer/],
  [
    9,
    /stopped growing: .* added less than 1% of it\. .* data in the module, not more time\. .* add members\.$/,
  ],
])(
  'the advice follows code coverage instead, to which the last runs added %i lines',
  async (recentlyNew, advice) => {
    const growth = { covered: 10_000, recentRuns: 10, recentlyNew, hasLevelledOff: recentlyNew < 300 };
    const { summary, verdict } = await campaignOn(fileStore().system, {
      runs: 30,
      behaviours: (n) => (growth.hasLevelledOff ? [n] : [1]),
      coverage: { ...reportOf('+main:1 cut:3'), growth },
    });
    expect(verdict).toMatch(advice);
    expect(summary).toMatch(/^code coverage: 25% of 4 lines in kv\n.*\n +3 lines +cut /m);
  },
);

test('a summary with a finding ends with that verdict, and still says that it was too short', async () => {
  const result = ({ spec }: Chunk) => (spec.seed === 'failover' ? {} : { valid: false, kinds: ['lost'] });
  const { summary, verdict } = await campaignOn(fileStore().system, { runs: 1, result });
  expect(summary).toMatch(/runs per workload: set 1.*incomplete search:.*findings.*1 run: ✗ 1 invalid/s);
  expect(verdict).toMatch(/^✗ 1 finding\. Replay and fix it, .* also too short/);
});

test('a fault that had no effect is tried again, and then counts as untested', async () => {
  const result = ({ spec }: Chunk) => {
    const { 'hit:power loss:volume': _, ...struck } = hitsOf(spec);
    return { struck };
  };
  const { specs, untested, summary, verdict } = await campaignOn(fileStore().system, { runs: 14, result });
  const swarms = specs.filter(({ nemeses }) => nemeses.length > 3).slice(0, 2);
  expect(swarms.map((spec) => faultsOf(spec)[0])).toEqual(Array(2).fill('lose-unsynced volume'));
  expect(untested).toEqual(['power losses on volume']);
  expect(summary).toMatch(/^volume +0 .*not tested: power losses on volume \[untested\]/ms);
  // More time would not close this gap.
  expect(verdict).not.toContain('too short');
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
  const directory = join(store, 'learned/failover');
  expect(readdirSync(directory)).toHaveLength(1);
  for (const file of readdirSync(directory)) writeFileSync(join(directory, file), '{');
  expect(await probes()).toBe(1);
});

test.each([
  ['has found a violation', { valid: false, kinds: ['stale-read'] }],
  ['was shortened', { isShortened: true }],
] as const)('a probe that %s runs again in the next campaign', async (_name, line) => {
  const { system } = fileStore();
  const result = ({ spec }: Chunk) => (spec.seed === 'failover' ? line : {});
  for (const _ of [1, 2])
    expect((await campaignOn(system, { runs: 1, store: temporary('failed'), result })).probes).toHaveLength(
      1,
    );
});
