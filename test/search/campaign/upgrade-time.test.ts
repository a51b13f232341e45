// @module-tag slow
import { expect, test } from 'vitest';
import { endless } from '../../../src/core/spec/campaign/seed-plan.ts';
import { HOUR } from '../../../src/core/world/nanos.ts';
import { COMPLETE_UPGRADE, UPGRADE_REMEDY } from '../../../src/run/judging/versions.ts';
import { registry } from '../../../src/run/registry.ts';
import { generalCampaign } from '../../../src/search/campaign/general/general-campaign.ts';
import { CampaignRun } from '../../../src/search/campaign/run-campaign.ts';
import type { Chunk } from '../../../src/search/executor/chunk.ts';
import { Store } from '../../../src/store/store.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { fakeExecutor, report } from './fake-executor.ts';

const temporary = temporaryFolder();

/** Runs a campaign until its second upgrade of all nodes. Returns the real time that its runs were allowed, and its open gaps. */
async function campaignWith(isComplete: boolean) {
  const store = new Store(temporary(`store-${isComplete}`));
  store.prepare();
  const campaign = generalCampaign(registry, {
    system: 'etcd',
    parameters: {},
    workloads: ['register'],
    upgradeFrom: store.folder,
    seeds: endless(1),
    time: HOUR,
  });
  const run = new CampaignRun({ ...campaign, stop: { ...campaign.stop, runs: 100 } }, store, false);
  const upgrades: Chunk['maxTime'][] = [];
  const others = new Set<Chunk['maxTime']>();
  const evidence = {
    gaps: { [COMPLETE_UPGRADE]: isComplete },
    ...(!isComplete && { doubts: [UPGRADE_REMEDY], names: { [UPGRADE_REMEDY]: COMPLETE_UPGRADE } }),
  };
  await run.perform({
    ...fakeExecutor(() => undefined),
    capacity: () => 1,
    async perform(chunk) {
      const { line, took } = report(chunk, chunk.seeds[0]!, undefined);
      const isUpgrade = chunk.spec.nemeses.some(({ parameters }) =>
        String(parameters.kinds).includes('upgrade'),
      );
      if (!isUpgrade) others.add(chunk.maxTime);
      else if (upgrades.push(chunk.maxTime) === 2) run.interrupt();
      return [{ line: { ...line, ...(isUpgrade && evidence) }, took }];
    },
  });
  const gaps = [...run.tally.tests.values()].flatMap(({ blindSpots }) => blindSpots.uncovered);
  return { upgrades, others: [...others], gaps };
}

test('upgrades get extra time only until one is complete', async () => {
  expect(await campaignWith(true)).toEqual({ upgrades: [300_000, 60_000], others: [60_000], gaps: [] });
});

test('the advice for an unfinished upgrade names flags that a campaign has', async () => {
  const { upgrades, gaps } = await campaignWith(false);
  expect(upgrades).toEqual([300_000, 300_000]);
  expect(gaps[0]).toMatchObject({ name: COMPLETE_UPGRADE, text: expect.stringMatching(/^raise --budget/) });
});
