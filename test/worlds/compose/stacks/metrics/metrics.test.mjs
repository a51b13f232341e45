import assert from 'node:assert/strict';
import { test } from 'momus/test';

test('the figures come back after the power was gone', async ({ compose, host, network, sleep }) => {
  await compose('compose.yaml');
  const query = async (text) => {
    const answer = await fetch(`http://prometheus:9090/api/v1/query?query=${encodeURIComponent(text)}`);
    const { data } = await answer.json();
    return data.result.map(({ metric, value }) => `${metric.job} ${value[1]}`).sort();
  };
  const become = async (...wanted) => {
    let found = [];
    for (let i = 0; i < 20 && found.join() !== wanted.join(); i++) {
      await sleep('500 ms');
      // Its server may have lost the connection with its power.
      found = await query('up').catch(() => []);
    }
    assert.deepEqual(found, wanted);
  };
  assert.equal(await (await fetch('http://app:8000/')).text(), 'app\n');
  await become('app 1', 'machine 1');
  await network.cut('prometheus', 'node-exporter');
  await become('app 1', 'machine 0');
  await network.heal();
  await host('prometheus').losePower();
  await host('prometheus').restart();
  await become('app 1', 'machine 1');
});
