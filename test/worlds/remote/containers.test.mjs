// Faults of containers, with the engine of scripts/container-engine.sh: two shops that ask each other.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'momus/test';

const docker = (...args) => execFileSync('docker', args, { encoding: 'utf8' }).trim();
const running = { hosts: { a: 'docker://shop-a', b: 'docker://shop-b' } };

test('containers are cut off, started again and paused', { running }, async ({ host, network }) => {
  const ask = async (name) =>
    (await fetch(`http://${name}:3000/`, { signal: AbortSignal.timeout(2_000) })).text();
  const address = docker('inspect', '--format', '{{.NetworkSettings.IPAddress}}', 'shop-b');
  const question = `fetch('http://${address}:3000', { signal: AbortSignal.timeout(2_000) }).then((r) => r.text()).then(console.log, () => console.log('no'))`;
  const asksOther = () => docker('exec', 'shop-a', 'node', '-e', question);
  const answers = async () => {
    while ((await ask('a').catch(() => 'no')) !== '0');
  };

  await answers();
  assert.equal(asksOther(), '0');
  await network.cut('a', 'b');
  assert.equal(asksOther(), 'no');
  assert.equal(await ask('b'), '0');
  // A container that is started again has a new network.
  await host('a').restart();
  await answers();
  assert.equal(asksOther(), 'no');
  await network.heal();
  assert.equal(asksOther(), '0');
  await host('b').pause();
  await assert.rejects(ask('b'));
});
