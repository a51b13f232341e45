// @module-tag slow
import { expect, test } from 'vitest';
import { avoidedIn, detailLines } from '../../../src/cli/reports/campaign-details.ts';
import { endless } from '../../../src/core/spec/campaign/seed-plan.ts';
import type { TestSpec } from '../../../src/core/spec/test-spec.ts';
import { registry } from '../../../src/run/registry.ts';
import { generalCampaign } from '../../../src/search/campaign/general/general-campaign.ts';
import { CampaignRun } from '../../../src/search/campaign/run-campaign.ts';
import { Tally } from '../../../src/search/campaign/tally.ts';
import { Store } from '../../../src/store/store.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { fakeExecutor } from './fake-executor.ts';

const temporary = temporaryFolder();
const RUNS = 60;
let stores = 0;
const campaign = {
  ...generalCampaign(registry, {
    system: 'etcd',
    parameters: {},
    workloads: ['set', 'append'],
    seeds: endless(1),
  }),
  stop: { runs: RUNS },
};

/** Performs a campaign whose runs fail if their spec has a property. */
async function campaignWith(fails: (spec: TestSpec) => boolean, kind = 'livelock') {
  const store = new Store(temporary(`store-${++stores}`));
  store.prepare();
  const run = new CampaignRun(campaign, store, true);
  const executor = fakeExecutor((seed, { spec }) => (seed !== 'failover' && fails(spec) ? kind : undefined));
  await run.perform({ ...executor, capacity: () => 1 });
  return run.tally;
}

const has = (pattern: RegExp) => (spec: TestSpec) => pattern.test(JSON.stringify(spec));

test.each([
  ['operation compact', 0.3, has(/"operations":"compact"/)],
  ['setting snapshot-count=(any)', 0.4, has(/snapshot-count/)],
  ['fault power loss', 0.4, has(/lose-unsynced|power-loss/)],
])(
  'a failure that needs the %s takes less than %s of the time, and the summary says so',
  async (name, share, fails) => {
    const tally = await campaignWith(fails);
    const { runs, repeats } = tally.draws.time;
    expect(repeats).toBeGreaterThan(0);
    expect(repeats / runs).toBeLessThan(share);
    const [finding] = tally.findings.all;
    expect(avoidedIn(tally)).toContainEqual(expect.objectContaining({ name, findings: [finding!.id] }));
    expect(detailLines(tally).join('\n')).toContain(`${name}: left out of`);
  },
);

test('if every run fails, no fault is left out for long', async () => {
  const { avoided } = (await campaignWith(() => true)).draws;
  expect([...avoided].filter(([name, { runs }]) => name.startsWith('fault') && runs > RUNS / 4)).toEqual([]);
});

const [KILL, PAUSE, CUT, SETTING] = ['fault kill', 'fault pause', 'fault partition', 'setting size=1'];

interface Scenario {
  /** The ingredients of the failing runs, and of the passing runs. */
  readonly failing?: string[];
  readonly passing?: string[];
  readonly kind?: string;
  readonly isKnown?: boolean;
}

/** The avoided ingredients of many draws, after runs in which `x` stands for a failure after a kill and a pause. */
function drawsAfter(
  results: string,
  { failing = [KILL, PAUSE, CUT], passing = [PAUSE], kind = 'crashed', isKnown }: Scenario = {},
) {
  const known = [{ id: 'a', finding: 'crashed in etcd; needs kill' }];
  const tally = new Tally(
    new Map([['testId', campaign.tests[0]!.resolved.spec]]),
    true,
    isKnown ? known : [],
  );
  const causes = [{ id: 'a', symptom: kind, kind, faults: ['kill', 'pause'] }];
  for (const [seed, result] of [...results].entries()) {
    const parts = { group: 'other', faults: [], ingredients: result === 'x' ? failing : passing };
    tally.add({
      testId: 'testId',
      seed,
      valid: result !== 'x',
      parts,
      took: 1,
      ...(result === 'x' && { causes }),
    } as never);
  }
  return Array.from({ length: 4_000 }, () => tally.avoidance.draw());
}

/** The share of the draws for a size that avoid each ingredient. */
function shares(
  draws: ReturnType<typeof drawsAfter>,
  names = [KILL, PAUSE, CUT],
  size: 'single' | 'cluster' = 'cluster',
) {
  return names.map((name) => draws.filter((avoided) => avoided[size].has(name)).length / draws.length);
}

test('a kind of fault stays in a third of the runs, and a fault of many passes or after the failure in all', () => {
  expect(shares(drawsAfter('x.x.x.x.x.x.'))).toEqual([expect.closeTo(2 / 3, 1), expect.closeTo(0), 0]);
});

test("the trigger of an earlier campaign's crash is avoided only once the crash has recurred", () => {
  const causes = [{ id: 'a', subject: 'etcd', symptom: 'crashed', kind: 'crashed', faults: ['kill'] }];
  const recentRuns = [KILL, PAUSE, KILL, PAUSE, KILL, PAUSE].map((name) => ({
    ingredients: [name],
    took: 1,
    causes: name === KILL ? causes : [],
    listsFaults: true,
  }));
  const avoidsKills = (hasRecurred: boolean) => {
    const specs = new Map([['testId', campaign.tests[0]!.resolved.spec]]);
    const tally = new Tally(specs, true, [], undefined, { recentRuns } as never);
    if (hasRecurred) tally.addExtraFailure({ testId: 'testId', seed: 1, valid: false, causes } as never);
    return Array.from({ length: 100 }, () => tally.avoidance.draw()).some(({ cluster }) => cluster.has(KILL));
  };
  expect([avoidsKills(false), avoidsKills(true)]).toEqual([false, true]);
});

test('a setting is avoided before a fault that explains the failures equally well', () => {
  const [setting, kill] = shares(drawsAfter('x.x.x.x.', { failing: [SETTING, KILL] }), [SETTING, KILL]);
  expect(setting).toBeGreaterThan(3 * kill!);
});

test('a run keeps one of two faults that only fail together', () => {
  const draws = drawsAfter('x.x.x.x.', { passing: [CUT] });
  expect(shares(draws)).toEqual([expect.closeTo(1 / 3, 1), expect.closeTo(1 / 3, 1), 0]);
  expect(draws.filter(({ cluster }) => cluster.size > 1)).toEqual([]);
});

test('a failure on one node takes no fault away from clusters', () => {
  const single = 'option nodes=1';
  const draws = drawsAfter('x.x.x.x.', { failing: [single, KILL], passing: [single] });
  expect(shares(draws, [KILL], 'single')[0]).toBeGreaterThan(1 / 2);
  expect(shares(draws, [KILL], 'cluster')).toEqual([0]);
});

test.each(['lost', 'stale-read', 'disagreement'])(
  'wrong data (%s) is never avoided, even if it is known',
  (kind) => {
    expect(shares(drawsAfter('x.x.x.x.', { kind, isKnown: true }))).toEqual([0, 0, 0]);
  },
);

test('one failure is avoided only if it is known, and a rare failure never', () => {
  expect(shares(drawsAfter('x.'))).toEqual([0, 0, 0]);
  expect(shares(drawsAfter('x', { isKnown: true }))[0]).toBeGreaterThan(1 / 2);
  expect(shares(drawsAfter(`xx${'.'.repeat(80)}`, { isKnown: true }))).toEqual([0, 0, 0]);
});
