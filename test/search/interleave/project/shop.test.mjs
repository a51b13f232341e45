import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import { test } from 'momus/test';

const send = async (method, path) => (await fetch(`http://shop${path}`, { method })).json();

// The outbox of the fixed version needs the usual time to recover.
for (const version of ['broken', 'fixed'])
  test(version, version === 'broken' ? { recoveryTime: '2 s' } : {}, async ({ host }) => {
    await host('db').start('postgres');
    host('payments').run(() => createServer((_, response) => response.end()).listen(80));
    await host('shop').start('shop.mjs', version);
    const { id } = await send('POST', '/orders');
    await send('POST', `/orders/${id}/pay`);
    assert.equal((await send('GET', `/orders/${id}`)).status, 'paid');
  });
