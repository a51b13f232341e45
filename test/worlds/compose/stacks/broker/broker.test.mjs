import assert from 'node:assert/strict';
import { test } from 'momus/test';

test('every report is written down', async ({ compose, host, network, sleep }) => {
  await compose('compose.yaml');
  await sleep('2 s');
  await host('recorder').kill();
  await sleep('2 s');
  await host('recorder').restart();
  await network.cut('recorder', 'mosquitto');
  await sleep('3 s');
  await network.heal();
  await sleep('6 s');
  const lines = async (name, file) => (await host(name).run('cat', file)).stdout.trim().split('\n');
  const sent = await lines('sensor', '/sent/all');
  const written = new Set(await lines('recorder', '/records/all'));
  assert.ok(sent.length > 10, `only ${sent.length} were sent`);
  // The last one may be on its way.
  assert.deepEqual(
    sent.slice(0, -2).filter((number) => !written.has(number)),
    [],
  );
});
