// @module-tag slow
// @module-tag randomized
import { afterAll, expect, test } from 'vitest';
import type { CampaignTest } from '../../../src/core/spec/campaign/campaign.ts';
import { seedRange } from '../../../src/core/spec/campaign/seed-plan.ts';
import { RunPool } from '../../../src/run/pool/run-pool.ts';
import { registry } from '../../../src/run/registry.ts';
import { builtInCampaign } from '../../../src/search/campaign/built-in.ts';
import { localExecutor } from '../../../src/search/campaign/local-executor.ts';
import { CampaignRun } from '../../../src/search/campaign/run-campaign.ts';
import { Store } from '../../../src/store/store.ts';
import { EFFORT } from '../../effort.ts';
import { temporaryFolder } from '../../histories/temporary.ts';

const temporary = temporaryFolder();
const SEEDS_THAT_FIND = 20;

const SEEDS_THAT_PASS = 10 * EFFORT;

/** The systems whose own tests don't hold this already; `npm run campaign` holds it for all. */
const SYSTEMS = ['abd', 'lww-map'];

const builtIn = builtInCampaign(registry, { right: 1, bug: SEEDS_THAT_FIND });
const tests = builtIn.tests.filter(({ resolved }) => SYSTEMS.includes(resolved.spec.system));
const hasBugs = ({ resolved }: CampaignTest) => resolved.spec.bugs.length > 0;

const pool = new RunPool();
afterAll(() => pool.close());

async function run(name: string, some: readonly CampaignTest[]): Promise<CampaignRun> {
  const store = new Store(temporary('store'));
  store.prepare();
  const campaign = new CampaignRun({ ...builtIn, name, tests: some }, store, true);
  await campaign.perform(localExecutor(pool));
  return campaign;
}

/** The seeds of a right system are shared out among its workloads; a shorter run is as good a trap for an accusation. */
function forPassing(planned: CampaignTest): CampaignTest {
  const { resolved } = planned;
  const workloads = Object.keys(registry.systems[resolved.spec.system]!.serves).length;
  return {
    seeds: seedRange(1, Math.ceil(SEEDS_THAT_PASS / workloads)),
    resolved: { ...resolved, spec: { ...resolved.spec, timeLimit: 10e9 } },
  };
}

test(`no right system is accused in ${SEEDS_THAT_PASS} swarms of faults, and no pass is vacuous`, async () => {
  const right = tests.filter((planned) => !hasBugs(planned)).map(forPassing);
  const { tally } = await run('right', right);
  expect(tally.findings.all).toEqual([]);
  expect(tally.blindSpots.all.map(({ text, first }) => [text, first.testId])).toEqual([]);
  expect(tally.total.valid).toBeGreaterThanOrEqual(SYSTEMS.length * SEEDS_THAT_PASS);
});
