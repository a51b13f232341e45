import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { CampaignFlags } from '../../src/cli/flags/flags.ts';
import { readGeneralCampaign } from '../../src/cli/flags/general-campaign.ts';
import { temporaryFolder } from '../histories/temporary.ts';

const temporary = temporaryFolder();

/** The general campaign of a NATS installation that prints this version. */
function campaignOf(version: string, ...parameters: string[]) {
  const prefix = temporary(`nats-${version}`);
  mkdirSync(join(prefix, 'bin'), { recursive: true });
  writeFileSync(join(prefix, 'bin', 'nats-server'), `#!/bin/sh\necho nats-server: v${version}\n`, {
    mode: 0o755,
  });
  const flags = { workload: ['set'], store: prefix, param: [`version=${prefix}`, ...parameters] };
  return readGeneralCampaign('nats', flags as unknown as CampaignFlags);
}

async function syncModes(version: string, ...parameters: string[]): Promise<unknown[]> {
  const { tests } = await campaignOf(version, ...parameters);
  return tests.map(({ resolved }) => resolved.spec.systemParameters.sync);
}

test('a general campaign has the variants that the installed version supports', async () => {
  expect(await syncModes('2.10.27')).toEqual([undefined, 'always']);
  expect(await syncModes('2.9.10')).toEqual([undefined]);
});

test('a general campaign names the variants that it omits', async () => {
  expect((await campaignOf('2.10.27')).omitted).toEqual([]);
  expect((await campaignOf('2.9.10')).omitted).toEqual([
    'judged-as=linearizable reads=confirmed sync=always: these parameters need nats-server 2.10 or newer, but its version is 2.9.10',
  ]);
});

test('a parameter that needs a newer version is rejected before any run', async () => {
  await expect(syncModes('2.9.21', 'sync=always')).rejects.toThrow(
    'need nats-server 2.10 or newer, but its version is 2.9.21',
  );
});
