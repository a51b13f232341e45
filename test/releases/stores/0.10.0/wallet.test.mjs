// Function tests for 0.6.0. Each has a race and a half-done request.
import assert from 'node:assert/strict';
import { test } from 'momus/test';

const send = async (method, path) => (await fetch(`http://api${path}`, { method })).json();

for (const store of ['files', 'postgres', 'redis'])
  test(store, { interleave: 9 }, async ({ host }) => {
    if (store !== 'files') await host('db').start(store);
    await host('api').start('wallet.mjs', store);
    await send('GET', '/wallet');
    await send('POST', '/purchases');
    assert.deepEqual(await send('GET', '/wallet'), { spent: 5, items: 1 });
  });
