// @module-tag slow

import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { momus } from '../../cli/momus.ts';
import { keyValueSystem } from '../../worlds/node/servers/key-value.ts';

async function strictCampaign(more: string) {
  const system = keyValueSystem();
  const [file, store] = [join(dirname(system), 'campaign.yaml'), join(dirname(system), 'store')];
  writeFileSync(
    system,
    readFileSync(system, 'utf8').replace("['linearizable']", "['linearizable', 'fencing']"),
  );
  writeFileSync(
    file,
    `systems: [${system}]\nnemeses: [none]\nseeds: 1..1\ntimeLimit: 500ms\nrate: 20\nrecovery: 0\nsettle: 0\n${more}`,
  );
  return momus('campaign', file, '--strict', '--threads', '1', '--store', store);
}

test('a guarantee that no workload of a campaign checks is a blind spot, unless it is accepted', async () => {
  const { code, out, err } = await strictCampaign('');
  expect(out, err).toContain('guarantees checked: linearizable; not checked: fencing');
  expect(out).toContain('[unchecked-guarantee:fencing]');
  expect(code).toBe(2);
  expect((await strictCampaign('accept: { unchecked-guarantee: tested elsewhere }')).code).toBe(0);
});
