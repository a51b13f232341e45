import { readFileSync, writeFileSync } from 'node:fs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { failuresText } from '../../../src/cli/reports/campaign-progress.ts';
import { CampaignRun } from '../../../src/search/campaign/run-campaign.ts';
import { WatchedCampaign } from '../../../src/search/campaign/watched-campaign.ts';
import { momus } from '../../cli/momus.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { fakeExecutor } from './fake-executor.ts';

const temporary = temporaryFolder();

const CLUSTER = `export const system = {
  name: 'kv', about: 'a cluster that is never started', worlds: ['virtual'],
  assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
  guarantees: { safety: ['linearizable'], liveness: [] },
  serves: { register: ['read', 'write'] },
  deploy: () => ({
    nodes: { default: 3, min: 3, max: 3 },
    startsWithin: 1e9,
    processes: () => [{ name: 'kv', command: ['true'] }],
    ready: async () => true,
    leads: async () => true,
    newClient: () => ({}),
  }),
};`;

test('every summary shows a failure that only the failover probe has found', async () => {
  const { perform } = CampaignRun.prototype;
  const spy = vi.spyOn(CampaignRun.prototype, 'perform');
  onTestFinished(() => spy.mockRestore());
  spy.mockImplementation(function (this: CampaignRun, _, listener) {
    let probes = 0;
    const executor = fakeExecutor((seed) =>
      seed === 'failover' && ++probes === 1 ? 'stale-read' : undefined,
    );
    return perform.call(this, executor, listener);
  });
  const [system, store, junit] = [temporary('kv.mjs'), temporary('store'), temporary('junit.xml')];
  writeFileSync(system, CLUSTER);
  const command = ['campaign', system, '--seeds', '1', '--store', store];

  const { code, out, err } = await momus(...command, '--junit', junit);
  expect(code, err).toBe(1);
  expect(err).toMatch(/✗ stale-read in .*, failover probe/);
  expect(out).toMatch(/^✗ 1 finding\./m);
  expect(out).toContain('only in a failover probe');
  expect(out).toContain('1 run: ✓ 1 valid; ✗ 1 failover probe failed');
  expect(readFileSync(junit, 'utf8')).toMatch(/<failure[\s\S]*only in a failover probe/);

  const { tally } = new WatchedCampaign(store, /^campaign (\S+):/.exec(out)![1]!).poll();
  expect(failuresText(tally)).toBe('1 failure, 1 finding');

  const json = await momus(...command, '--json');
  expect(json.out.split('\n').map((line) => JSON.parse(line))).toMatchObject([
    { asExpected: false, runs: 1, valid: 1, failedProbes: 1, kinds: { 'stale-read': 1 } },
    { failure: { isProbeOnly: true } },
  ]);
});
