import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { CampaignFlags } from '../../src/cli/flags/flags.ts';
import { readGeneralCampaign } from '../../src/cli/flags/general-campaign.ts';
import { temporaryFolder } from '../histories/temporary.ts';

const temporary = temporaryFolder();

/** The values of `sync` in the general campaign of a NATS installation that prints this version. */
async function syncModes(version: string, ...parameters: string[]): Promise<unknown[]> {
  const prefix = temporary(`nats-${version}`);
  mkdirSync(join(prefix, 'bin'), { recursive: true });
  writeFileSync(join(prefix, 'bin', 'nats-server'), `#!/bin/sh\necho nats-server: v${version}\n`, {
    mode: 0o755,
  });
  const flags = { workload: ['set'], param: [`version=${prefix}`, ...parameters] };
  const { cells } = await readGeneralCampaign('nats', flags as unknown as CampaignFlags);
  return cells.map(({ resolved }) => resolved.spec.systemParameters.sync);
}

test('a general campaign has the variants that the installed version supports', async () => {
  expect(await syncModes('2.10.27')).toEqual([undefined, 'always']);
  expect(await syncModes('2.9.10')).toEqual([undefined]);
});

test('a parameter that needs a newer version is rejected before any run', async () => {
  await expect(syncModes('2.9.21', 'sync=always')).rejects.toThrow(
    'need nats-server 2.10 or newer, but its version is 2.9.21',
  );
});
