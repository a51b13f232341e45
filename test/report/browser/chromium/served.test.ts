// @module-tag slow
// @module-tag serial
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { serveStore } from '../../../../src/cli/serve/serve-store.ts';
import { CampaignFolder } from '../../../../src/store/campaign-folder.ts';
import { Store } from '../../../../src/store/store.ts';
import { momus } from '../../../cli/momus.ts';
import { temporaryFolder } from '../../../histories/temporary.ts';
import { problemsOf, sharedBrowser } from './chromium.ts';

const temporary = temporaryFolder();
const browserFor = sharedBrowser();

const SPEC = {
  system: 'raft',
  bugs: [],
  workload: 'register',
  nemeses: [{ name: 'partition', parameters: {} }],
};
const RUN = { cell: 'a', operations: 10, faults: 1, events: 99, nanos: 1e9, at: 5 };

test('a campaign is followed while it goes on, and commands can be copied', {
  timeout: 120_000,
}, async (context) => {
  const browser = browserFor(context);
  const store = temporary('store');
  const campaign = join(store, 'campaigns/nightly');
  mkdirSync(campaign, { recursive: true });
  const record = { name: 'nightly', build: '1', ended: false, expect: 'valid', runs: 3, cells: { a: SPEC } };
  writeFileSync(join(campaign, 'campaign.json'), JSON.stringify(record));
  const add = (...runs: readonly object[]) =>
    appendFileSync(
      join(campaign, 'runs.jsonl'),
      runs.map((run) => `${JSON.stringify({ ...RUN, ...run })}\n`).join(''),
    );
  add({ seed: 1, valid: true });
  const folder = new CampaignFolder(store, 'nightly');
  folder.open();
  context.onTestFinished(() => folder.close());
  await momus('test', 'raft', '--time-limit', '1s', '--seed', '1', '--store', store);

  const served = await serveStore(new Store(store), 'momus');
  const page = await browser.newPage();
  const problems = problemsOf(page);
  await page.goto(served.url);
  await page.getByRole('link', { name: 'nightly' }).click();
  await page.getByText('1 run: ✓ 1 valid').waitFor();
  add({ seed: 2, valid: false, kinds: ['stale-read'] });
  // Nobody reloads the page.
  await page.getByText('2 runs: ✗ 1 invalid, ✓ 1 valid').waitFor();
  expect(await page.getByRole('article').textContent()).toContain('stale-read in raft');

  await page.getByRole('link', { name: 'Momus' }).click();
  await page.getByRole('link', { name: 'raft-1' }).click();
  const copy = page.getByTitle('Copy').filter({ hasText: 'momus replay raft-1' }).first();
  await copy.click();
  await copy.getByText('copied').waitFor();
  expect(problems).toEqual([]);

  await page.goto(`${served.url}campaigns/nightly`);
  await served.close();
  await page.getByText('momus serve has stopped').waitFor();
});
