import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { CampaignRun } from '../../../src/search/campaign/run-campaign.ts';
import { momus } from '../../cli/momus.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { fakeExecutor } from './fake-executor.ts';

const temporary = temporaryFolder();
let stores = 0;

/** Runs a campaign whose runs have this anomaly. With `isFull`, its index is on a full disk. */
async function campaignWith(kind: string | undefined, isFull: boolean, ...flags: string[]) {
  const [file, store] = [temporary('c.yaml'), temporary(`store-${++stores}`)];
  writeFileSync(file, 'systems: [abd]\nseeds: 1..40');
  const { perform } = CampaignRun.prototype;
  const spy = vi.spyOn(CampaignRun.prototype, 'perform');
  onTestFinished(() => spy.mockRestore());
  spy.mockImplementation(function (this: CampaignRun, _, listener) {
    if (isFull) symlinkSync('/dev/full', join(store, 'campaigns', 'c', 'runs.jsonl'));
    return perform.call(
      this,
      fakeExecutor(() => kind),
      listener,
    );
  });
  return momus('campaign', file, '--store', store, ...flags);
}

const onLinux = test.runIf(process.platform === 'linux');

onLinux.each([
  ['stale-read', 1, /findings\n.* stale-read in abd/],
  [undefined, 64, /✓ \d+ valid/],
])(
  'on a full disk, a campaign that has found %s prints its summary and exits with %i',
  async (kind, exit, text) => {
    const { code, out, err } = await campaignWith(kind, true);
    expect(code).toBe(exit);
    expect(out).toMatch(text);
    expect(out).toContain('stopped because the results could not be stored');
    expect(err).toMatch(/campaign c stopped after \d+ runs: .*the disk is full \(ENOSPC\); fix that/);
  },
);

onLinux('a report that cannot be written does not hide the exit code of a finding', async () => {
  const { code, err } = await campaignWith('stale-read', false, '--junit', '/dev/full');
  expect([code, err]).toEqual([1, expect.stringContaining('--junit')]);
});
