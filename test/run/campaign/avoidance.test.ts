// @module-tag slow
import { expect, test } from 'vitest';
import { drawFields, drawLines } from '../../../src/cli/reports/campaign-draws.ts';
import { endless } from '../../../src/core/spec/campaign/seed-plan.ts';
import type { TestSpec } from '../../../src/core/spec/test-spec.ts';
import { generalCampaign } from '../../../src/run/campaign/general/general-campaign.ts';
import { CampaignRun } from '../../../src/run/campaign/run-campaign.ts';
import { Tally } from '../../../src/run/campaign/tally.ts';
import { registry } from '../../../src/run/registry.ts';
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
async function campaignWith(fails: (spec: TestSpec) => boolean) {
  const store = new Store(temporary(`store-${++stores}`));
  store.prepare();
  const run = new CampaignRun(campaign, store, true);
  const executor = fakeExecutor((seed, { spec }) =>
    seed !== 'failover' && fails(spec) ? 'livelock' : undefined,
  );
  await run.perform({ ...executor, capacity: () => 1 });
  return run.tally;
}

const has = (pattern: RegExp) => (spec: TestSpec) => pattern.test(JSON.stringify(spec));

test.each([
  ['fault power loss', has(/lose-unsynced|power-loss/)],
  ['fault any restart', has(/"restart":true|"restart"]|lose-unsynced|power-loss|kill-leader|"eio",/)],
  ['operation compact', has(/"operations":"compact"/)],
  ['setting snapshot-count=(any)', has(/snapshot-count/)],
  ['operation compact', has(/snapshot-count|"operations":"compact"/)],
  ['workload append', has(/"workload":"append"/)],
])('a failure that needs the %s becomes rare, and the summary says so', async (name, fails) => {
  const tally = await campaignWith(fails);
  const { runs, repeats } = tally.draws.time;
  expect(repeats).toBeGreaterThan(0);
  expect(repeats / runs).toBeLessThan(0.15);
  const [finding] = tally.findings.all;
  expect(drawFields(tally, campaign.cells).avoided).toContainEqual(
    expect.objectContaining({ name, findings: [finding!.id] }),
  );
  expect(drawLines(tally, campaign.cells).join('\n')).toContain(`${name}: left out of`);
});

test('if every run fails, nothing is left out for long', async () => {
  const { avoided } = (await campaignWith(() => true)).draws;
  expect([...avoided].filter(([, { runs }]) => runs > RUNS / 4)).toEqual([]);
});

/** The share of the draws that avoid each ingredient, after runs in which `x` stands for a failure after a kill. */
function sharesAfter(results: string, isKnown = false) {
  const known = [{ id: 'a', finding: 'crashed in etcd; needs kill' }];
  const tally = new Tally(new Map([['cell', campaign.cells[0]!.resolved.spec]]), true, isKnown ? known : []);
  const causes = [{ id: 'a', symptom: 'crashed', kind: 'crashed', faults: ['kill', 'pause'] }];
  const all = ['fault kill', 'fault pause', 'fault partition'];
  for (const [seed, result] of [...results].entries()) {
    const parts = { group: 'other', families: [], ingredients: result === 'x' ? all : ['fault pause'] };
    tally.add({
      cell: 'cell',
      seed,
      valid: result !== 'x',
      parts,
      took: 1,
      ...(result === 'x' && { causes }),
    } as never);
  }
  const draws = Array.from({ length: 200 }, () => tally.avoidance.draw());
  return all.map((name) => draws.filter((avoided) => avoided.has(name)).length / draws.length);
}

test('a suspect is mostly avoided, unlike a fault of many passes or a fault after the failure', () => {
  expect(sharesAfter('x.x........')).toEqual([expect.closeTo(0.85, 1), 0, 0]);
});

test('until a run passes, the faults of all failures are left out', () => {
  expect(sharesAfter('xx').map(Math.round)).toEqual([1, 1, 0]);
});

test('one failure is avoided only if it is known, and a rare failure never', () => {
  expect(sharesAfter('x.')).toEqual([0, 0, 0]);
  expect(sharesAfter('x', true)).toEqual([expect.closeTo(0.93, 1), 0, 0]);
  expect(sharesAfter(`xx${'.'.repeat(80)}`, true)).toEqual([0, 0, 0]);
});
