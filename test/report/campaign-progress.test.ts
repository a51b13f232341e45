import { Chalk } from 'chalk';
import { expect, test } from 'vitest';
import { liveView, progressLine } from '../../src/cli/reports/campaign-progress.ts';
import { CampaignRun } from '../../src/search/campaign/run-campaign.ts';
import { Store } from '../../src/store/store.ts';
import { temporaryFolder } from '../histories/temporary.ts';
import { campaignOf, fakeExecutor } from '../search/campaign/fake-executor.ts';

const WORKERS = { where: '2 cores' };
const temporary = temporaryFolder();

/** A campaign that went on after an interruption and found something. */
async function resumed(width: number): Promise<CampaignRun> {
  const store = new Store(temporary(`store-${width}`));
  store.prepare();
  const campaign = campaignOf(
    'systems: [{ system: idempotent-rpc, bugs: [dedupe-lost-at-crash] }]\nseeds: 1..2000',
  );
  const first = new CampaignRun(campaign, store, false);
  const judge = (seed: unknown) => (Number(seed) % 50 === 0 ? 'nonlinearizable' : undefined);
  let chunks = 0;
  await first.perform(
    fakeExecutor(judge, async () => {
      if (++chunks === 8) first.interrupt();
    }),
  );
  const run = new CampaignRun(campaign, store, false);
  expect(run.resumed).toBeGreaterThan(50);
  return run;
}

test.each([60, 100])(
  'in %i columns the live view of a resumed campaign fits, with no part torn',
  async (width) => {
    const run = await resumed(width);
    const lines = liveView(run, WORKERS, { paint: new Chalk({ level: 0 }), width });
    for (const line of lines) expect(line.length).toBeLessThanOrEqual(width);
    const shown = lines.slice(1, -1).join(' · ');
    expect(shown).toBe(progressLine(run, WORKERS));
    expect(lines.at(-1)).toContain('nonlinearizable in idempotent-rpc with dedupe-lost');
    expect(lines.at(-1)!.includes('seed ')).toBe(width === 100);
  },
);

test('how many runs are left is said only where it is known', async () => {
  const store = new Store(temporary('early'));
  store.prepare();
  const system = 'systems: [{ system: idempotent-rpc, bugs: [dedupe-lost-at-crash] }]\nseeds: 1..100\n';
  const known = new CampaignRun(campaignOf(system), store, false);
  expect(progressLine(known, WORKERS)).toMatch(/^0 of 100 runs/);
  const [planned] = known.campaign.tests;
  const tests = [{ ...planned!, maxFailures: 1 }];
  const ending = new CampaignRun({ ...known.campaign, name: 'ending', tests }, store, false);
  expect(progressLine(ending, WORKERS)).toMatch(/^0 runs/);
});
