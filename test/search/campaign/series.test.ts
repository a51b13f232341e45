// @module-tag slow
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { readGeneralCampaign } from '../../../src/cli/flags/general-campaign.ts';
import { resultOf } from '../../../src/cli/reports/campaign-result.ts';
import type { TestSpec } from '../../../src/core/spec/test-spec.ts';
import { resolveStoredSpec } from '../../../src/run/stored-runs/resolve-stored-spec.ts';
import { earlierFailureOf, regressionOf } from '../../../src/search/campaign/learned/earlier-failure.ts';
import { CampaignRun } from '../../../src/search/campaign/run-campaign.ts';
import { WatchedCampaign } from '../../../src/search/campaign/watched-campaign.ts';
import type { Chunk, RunReport } from '../../../src/search/executor/chunk.ts';
import { costlyLine } from '../../../src/search/executor/run-report.ts';
import { Store } from '../../../src/store/store.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { fakeExecutor, hitsOf, report } from './fake-executor.ts';

const temporary = temporaryFolder();

interface Night {
  readonly runs: number;
  readonly flags?: object | undefined;
  /** The anomaly of a run, if it fails. */
  readonly fails?: (spec: TestSpec) => string | undefined;
  /** Changes the report of the nth run. */
  readonly reports?: (n: number, spec: TestSpec) => Partial<RunReport> | undefined;
  readonly interruptsAt?: number;
  /** Whether the time for searches has passed at the start. */
  readonly isLate?: boolean;
  /** The IDs of the accepted findings. */
  readonly known?: readonly string[];
}

/** Returns a function that runs the next campaign of a cluster that is never started. */
function seriesIn(name: string, argument = "''") {
  const [system, store] = [temporary(`${name}.mjs`), new Store(temporary(name))];
  store.prepare();
  writeFileSync(
    system,
    `export const system = {
      name: 'kv', about: 'a store', worlds: ['virtual'],
      assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
      guarantees: { safety: ['linearizable'], liveness: ['progress'] },
      serves: { register: ['read', 'write'], set: ['add', 'read'] },
      parameters: { password: { type: 'text', default: '', about: 'a secret' } },
      deploy: () => ({
        nodes: { default: 3, min: 3, max: 7 },
        startsWithin: 1e9,
        processes: () => [{ name: 'server', command: ['sh', ${argument}] }],
        ready: async () => true,
        leads: async () => true,
        newClient: () => ({}),
      }),
    };`,
  );
  const night = async ({ runs, flags, fails, reports, interruptsAt, isLate, known }: Night) => {
    const campaign = await readGeneralCampaign(system, { store: store.folder, ...flags } as never);
    const stop = { ...campaign.stop, runs };
    const entries = known?.map((id) => ({ id, reason: 'accepted' }));
    const run = new CampaignRun({ ...campaign, stop }, store, false, entries, { extension: 'add members' });
    if (isLate) vi.spyOn(run, 'elapsed', 'get').mockReturnValue(run.limit / 2);
    const chunks: Chunk[] = [];
    const phases: string[] = [];
    await run.perform({
      ...fakeExecutor(() => undefined),
      capacity: () => 1,
      async perform(chunk) {
        const { spec, seeds } = chunk;
        const result = report(chunk, seeds[0]!, spec.seed === 'failover' ? undefined : fails?.(spec));
        const line = { ...result.line, events: 1, failover: 2e9, struck: hitsOf(spec) };
        if (spec.seed === 'failover') return [{ ...result, line }];
        phases.push(run.phase);
        if (chunks.push(chunk) === interruptsAt) run.interrupt();
        return [{ ...result, line, took: 1_000, behaviours: [1], ...reports?.(chunks.length, spec) }];
      },
    });
    const location = { store, momus: 'momus' };
    const result = resultOf(run.state, location);
    // The pages read the store.
    const { verdict, leads, tested } = resultOf(
      new WatchedCampaign(store.folder, campaign.name).poll(),
      location,
    );
    expect(result).toMatchObject({ verdict, leads, tested });
    return { ...result, run, chunks, phases, specs: chunks.map(({ spec }) => spec) };
  };
  /** Edits the learned file, which has the same effect as the opposite edit of the module. */
  const editFailure = (edit: (failure: { spec: string; test: string }) => void) => {
    const directory = join(store.folder, 'learned/campaigns');
    const file = join(directory, readdirSync(directory)[0]!);
    const learned = JSON.parse(readFileSync(file, 'utf8'));
    edit(learned.failures[0]);
    writeFileSync(file, JSON.stringify(learned));
  };
  return { night, store, editFailure };
}

const runsIn = (phase: string, { phases }: { phases: string[] }) =>
  phases.filter((one) => one === phase).length;

const withError = (source: 'server' | 'client', hash: number, text: string) => ({
  behaviours: [1, hash],
  errors: [{ source, hash, text }],
});

test('the next campaign has new seeds and a shorter survey, which still tests every fault and workload', async () => {
  const { night } = seriesIn('short');
  const [first, second] = [await night({ runs: 30 }), await night({ runs: 30 })];
  const seedsOf = ({ specs }: typeof first) => specs.map(({ seed }) => Number(seed));
  expect(Math.min(...seedsOf(second))).toBeGreaterThan(Math.max(...seedsOf(first)));
  expect(runsIn('survey', second)).toBeLessThan(runsIn('survey', first));
  expect(second.run.tally.coverage.gaps()).toEqual([]);
  expect(second.name).toBe(first.name);
  expect(second.tested).toContain('with earlier campaigns: 60 runs in 2 campaigns');
});

test('campaigns that are each too short finish the survey together', async () => {
  const { night } = seriesIn('together');
  const advice: string[] = [];
  for (let i = 0; i < 5; i++) advice.push((await night({ runs: 2 })).verdict.advice);
  expect(advice[0]).toMatch(/^The campaign was too short/);
  expect(advice.at(-1)).toMatch(/^The 5 campaigns so far were/);
});

test('behaviours of an earlier campaign are not new', async () => {
  const { night } = seriesIn('behaviours');
  const reports = (n: number) => ({ behaviours: [n] });
  await night({ runs: 30, reports });
  const { run } = await night({ runs: 30, reports });
  expect(run.tally.novelty.growth).toMatchObject({ behaviours: 30, recentRuns: 20, recentlyNew: 0 });
});

test('other parameters, a fixed set of seeds and a deleted directory each start from nothing', async () => {
  const { night, store } = seriesIn('apart');
  await night({ runs: 3 });
  const earlierOf = async (flags?: object) =>
    (await night({ runs: 3, flags })).run.series?.earlier?.campaigns;
  expect([await earlierOf({ nodes: '5' }), await earlierOf({ seeds: '3' })]).toEqual([undefined, undefined]);
  expect(await earlierOf({ seed: '9000' })).toBe(1);
  rmSync(join(store.folder, 'learned'), { recursive: true });
  expect(await earlierOf()).toBeUndefined();
});

test('a resumed campaign keeps its seeds, and counts each run once', async () => {
  const { night } = seriesIn('resumed');
  await night({ runs: 10 });
  await night({ runs: 10, interruptsAt: 4 });
  const { run, tested } = await night({ runs: 10 });
  expect(run.resumed).toBe(4);
  expect(tested).toContain('with earlier campaigns: 20 runs in 2 campaigns');
});

test('a rare failure fails every campaign until it is fixed', async () => {
  const { night } = seriesIn('failure');
  const fails = ({ seed, workload }: TestSpec) =>
    seed === failing && workload === 'set' ? 'lost' : undefined;
  const probe = await seriesIn('probe').night({ runs: 12 });
  const failing = probe.specs.findLast(({ workload }) => workload === 'set')!.seed;
  const first = await night({ runs: 12, fails });
  expect(first.verdict.advice).toMatch(/^Replay and fix it.* Run longer/);
  for (const _ of [2, 3]) {
    const { exitCode, counts, findings } = await night({ runs: 5, fails });
    expect([exitCode, counts.valid, counts.recurrences]).toEqual([1, 5, 1]);
    expect(findings.findings.map(({ id }) => id)).toEqual([first.findings.findings[0]!.id]);
  }
  const fixed = await night({ runs: 5 });
  expect([fixed.exitCode, runsIn('replaying', fixed)]).toEqual([0, 1]);
  expect(fixed.run.state.facts.series!.passed).toEqual([first.findings.findings[0]!.id]);
  expect(runsIn('replaying', await night({ runs: 1 }))).toBe(0);
});

test('a failure whose replay passes is not called gone if another run shows it', async () => {
  const { night } = seriesIn('moved');
  const first = await night({ runs: 1, fails: () => 'lost' });
  const { run, findings } = await night({
    runs: 10,
    fails: ({ seed }) => (seed === first.specs[0]!.seed ? undefined : 'lost'),
  });
  expect(findings.findings.map(({ id }) => id)).toContain(first.findings.findings[0]!.id);
  expect(run.state.facts.series!.passed).toEqual([]);
});

test('a failure is replayed although its variant has changed', async () => {
  const { night, editFailure } = seriesIn('variant');
  const { specs } = await night({ runs: 1, fails: () => 'lost' });
  editFailure((failure) => Object.assign(failure, { test: 'another' }));
  const fails = ({ seed }: TestSpec) => (seed === specs[0]!.seed ? 'lost' : undefined);
  expect((await night({ runs: 3, fails })).exitCode).toBe(1);
  expect((await night({ runs: 3 })).exitCode).toBe(0);
});

test.each([
  ['workload', /^workload: .*/m, 'workload: queue'],
  ['size', /^nodes: .*/m, 'nodes: 9'],
])(
  'a failure whose %s is no longer supported has no verdict until it is accepted',
  async (name, from, to) => {
    const { night, editFailure } = seriesIn(`rejected-${name}`);
    const { id } = (await night({ runs: 1, fails: () => 'lost' })).findings.findings[0]!;
    editFailure((failure) => Object.assign(failure, { test: '', spec: failure.spec.replace(from, to) }));
    await night({ runs: 3 });
    const { exitCode, findings } = await night({ runs: 3, known: [] });
    expect(exitCode).toBe(2);
    expect(findings.findings).toMatchObject([
      {
        kinds: [expect.stringContaining(id)],
        summary: expect.stringContaining('found lost, and now the module rejects that run'),
      },
    ]);
    const accepted = name === 'size' ? id : findings.findings[0]!.id;
    expect((await night({ runs: 3, known: [accepted] })).exitCode).toBe(0);
    expect((await night({ runs: 3 })).exitCode).toBe(0);
  },
);

test.each([
  ['unknown', 2],
  ['crashed', 70],
] as const)('a replay that is %s does not pass, and the next campaign tries again', async (valid, code) => {
  const { night } = seriesIn(`replay-${valid}`);
  const first = await night({ runs: 1, fails: () => 'lost' });
  const line = { ...first.findings.findings[0]!.fastest, valid, kinds: [valid], causes: undefined };
  const { exitCode } = await night({ runs: 3, reports: (n) => (n === 1 ? { line } : undefined) });
  expect(exitCode).toBe(code);
  const third = await night({ runs: 3 });
  expect([third.exitCode, runsIn('replaying', third)]).toEqual([0, 1]);
});

test.each([true, false])(
  'a known failure hides an earlier failure only if it ends the replay early: %s',
  async (isEarly) => {
    const name = `masked-${isEarly}`;
    const crash = (await seriesIn(name).night({ runs: 1, fails: () => 'crashed' })).findings.findings[0]!;
    rmSync(temporary(name), { recursive: true });
    const { night } = seriesIn(name);
    const { id } = (await night({ runs: 1, fails: () => 'lost' })).findings.findings[0]!;
    const line = { ...crash.fastest, parts: undefined, ...(isEarly && { lacksFinalReads: true as const }) };
    const second = await night({
      runs: 3,
      known: [crash.id],
      reports: (n) => (n === 1 ? { line } : undefined),
    });
    expect([second.exitCode, second.tested.join().includes(id)]).toEqual(isEarly ? [2, false] : [0, true]);
    expect(runsIn('replaying', await night({ runs: 1 }))).toBe(isEarly ? 1 : 0);
  },
);

test('a reduced failure is replayed in its own test, although the fastest run had another workload', async () => {
  const { night, store } = seriesIn('workloads');
  const { tally } = (await night({ runs: 8, fails: () => 'lost' })).run;
  const finding = tally.findings.all[0]!;
  const otherTest = tally.specs.keys().find((id) => id !== finding.fastest.testId)!;
  const { workload } = tally.specs.get(otherTest)!;
  const run = store.keepSpec({ ...tally.specs.get(otherTest)!, seed: 99 });
  const reductions = new Map([['', { run, original: { testId: otherTest } }]]);
  const context = { store, tally: { findings: { reductions }, specs: tally.specs } } as never;
  const replay = await regressionOf(earlierFailureOf({ ...finding, smallest: run }, context)!, context);
  expect(replay).toMatchObject({ testId: otherTest, spec: { workload, seed: 99 } });
});

test('a failure is replayed with the current values of the variables that the module reads', async () => {
  const { night } = seriesIn('variables', 'process.env.BUILD_ID');
  vi.stubEnv('BUILD_ID', '101');
  onTestFinished(() => void vi.unstubAllEnvs());
  const { specs } = await night({ runs: 1, fails: () => 'lost' });
  expect(specs[0]!.variables).toEqual({ BUILD_ID: '101' });
  vi.stubEnv('BUILD_ID', '102');
  const second = await night({
    runs: 1,
    fails: ({ seed }) => (seed === specs[0]!.seed ? 'lost' : undefined),
  });
  expect([second.exitCode, second.specs[0]!.variables]).toEqual([1, { BUILD_ID: '102' }]);
});

test('a failure whose replay passes stays until the search of regress has ended, which may take several campaigns', async () => {
  const { night } = seriesIn('search');
  const first = await night({ runs: 1, fails: () => 'lost' });
  const { id } = first.findings.findings[0]!;
  const short = await night({ runs: 1, isLate: true });
  expect([short.exitCode, short.tested]).toEqual([
    0,
    expect.arrayContaining([expect.stringMatching(`may be fixed: ${id} \\(not in 1 of \\d+ runs`)]),
  ]);
  const third = await night({ runs: 1 });
  expect(third.specs.map(({ seed }) => seed)).toContain(`${first.specs[0]!.seed}-draw2`);
  expect(third.tested.join()).toContain(`no longer occur: ${id} (not in`);
});

test('a failure that has only moved to another seed is found by that search', async () => {
  const { night } = seriesIn('shifted');
  const { id } = (await night({ runs: 1, fails: () => 'lost' })).findings.findings[0]!;
  const { exitCode, findings } = await night({
    runs: 1,
    fails: ({ seed }) => (String(seed).endsWith('draw3') ? 'lost' : undefined),
  });
  expect([exitCode, findings.findings[0]!.id]).toEqual([1, id]);
});

test('the rarest errors are leads, each with a stored spec, and the campaign still passes', async () => {
  const { night, store } = seriesIn('leads');
  const { leads, exitCode, specs } = await night({
    runs: 30,
    reports(n) {
      if (n === 7) return { ...withError('server', 2, 'error: once'), timeLimit: 1e9 };
      if (n === 8 || n === 9) return withError('client', 3, 'twice');
      return withError('server', 4, 'error: common');
    },
  });
  expect(exitCode).toBe(0);
  expect(leads.map(({ title, text }) => [title, text])).toEqual([
    ['server error in 1 of 30 runs', 'error: once'],
    ['client error in 2 of 30 runs', 'twice'],
  ]);
  const { spec } = await resolveStoredSpec(join(store.folderOf(leads[0]!.run), 'spec.yaml'));
  expect(spec).toMatchObject({ seed: specs[6]!.seed, nemeses: specs[6]!.nemeses, timeLimit: 1e9 });
});

test('an error in every run of a workload is no lead, although that workload has had few runs', async () => {
  const { night } = seriesIn('usual');
  await night({ runs: 40 });
  const { leads, specs } = await night({
    runs: 12,
    reports: (_, { workload }) => (workload === 'register' ? withError('client', 2, 'mismatch') : undefined),
  });
  expect(specs.filter(({ workload }) => workload === 'register').length).toSatisfy((n) => n > 1 && n <= 10);
  expect(leads).toEqual([]);
});

test('a failure stays the newest run, although leads are stored after it', async () => {
  const { night, store } = seriesIn('newest');
  let runs = 0;
  const { leads, findings } = await night({
    runs: 10,
    fails: () => (++runs === 5 ? 'lost' : undefined),
    reports: (n) => (n === 7 ? withError('server', 2, 'error: once') : undefined),
  });
  expect(store.ids()).toEqual([findings.findings[0]!.smallest, leads[0]!.run]);
});

test('runs get a cost limit once they have peers, also from earlier campaigns', async () => {
  const { night } = seriesIn('costs');
  const limits = async () =>
    (await night({ runs: 3, flags: { budget: '5m' } })).chunks.map(({ costLimit }) => costLimit);
  const limit = { total: 60_000, perSecond: 2_000 };
  expect(await limits()).toEqual([undefined, undefined, limit]);
  expect(await limits()).toEqual([limit, limit, limit]);
});

test('accepting a costly run lifts the limit, so that no run passes unchecked', async () => {
  const { night } = seriesIn('accepted-cost');
  const flags = { budget: '5m' };
  const [chunk] = (await night({ runs: 3, flags })).chunks;
  const reports = (_: number, { seed }: TestSpec) => ({ line: costlyLine(chunk!, seed, 61_000) });
  const { exitCode, verdict, findings } = await night({ runs: 1, flags, reports });
  expect([exitCode, verdict.advice]).toEqual([2, 'Replay the costly run to see why.']);
  const isLimited = async (known: string[]) =>
    (await night({ runs: 2, flags, known })).chunks.map(({ costLimit }) => costLimit !== undefined);
  expect(await isLimited([])).toEqual([true, true]);
  expect(await isLimited([findings.findings[0]!.id])).toEqual([false, false]);
});

test('the directory holds no secret, and a damaged file fails only one campaign', async () => {
  const { night, store } = seriesIn('secret');
  const flags = { param: ['password=hunter2-Xq9'] };
  await night({ runs: 3, flags, fails: () => 'lost' });
  const directory = join(store.folder, 'learned/campaigns');
  const file = join(directory, readdirSync(directory)[0]!);
  expect(readFileSync(file, 'utf8')).toContain('<secret:');
  expect(readFileSync(file, 'utf8')).not.toContain('hunter2');
  writeFileSync(file, '{"campaigns": 1');
  await expect(night({ runs: 1, flags })).rejects.toThrow(`${file}: the file is damaged`);
  expect((await night({ runs: 1, flags })).exitCode).toBe(0);
});

test('an error while a run is drawn ends the campaign with its message', async () => {
  const { night, store } = seriesIn('draw');
  mkdirSync(join(store.folder, 'learned/sites'), { recursive: true });
  writeFileSync(join(store.folder, 'learned/sites/draw.mjs.json'), '{"formatVersion":1,"');
  await expect(night({ runs: 100 })).rejects.toThrow('draw.mjs.json: the file is damaged');
});
