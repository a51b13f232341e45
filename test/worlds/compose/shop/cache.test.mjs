import assert from 'node:assert/strict';
import { test } from 'momus/test';

test('a price that was changed is the price', async ({ compose, network }) => {
  await compose('compose.yaml');
  const ask = async (service, how) => (await fetch(`http://${service}:8080/apple`, how)).text();

  await ask('api', { method: 'PUT', body: '1' });
  assert.equal(await ask('other-api'), '1');

  await network.cut('api', 'cache');
  await ask('api', { method: 'PUT', body: '2' });
  assert.equal(await ask('other-api'), '2');
});
