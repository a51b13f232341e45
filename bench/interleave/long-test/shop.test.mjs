import assert from 'node:assert/strict';
import { test } from 'momus/test';

const requests = Number(process.env.REQUESTS ?? 300);

test('many customers', async ({ host }) => {
  await host('db').start('postgres');
  await host('shop').start('shop.mjs');
  for (let i = 0; i < requests / 5; i++) {
    const send = async (method, path, values) => {
      const response = await fetch(`http://shop:3000${path}?customer=customer-${i}`, {
        method,
        body: JSON.stringify(values),
      });
      assert.equal(response.status, 200, await response.text());
    };
    await send('POST', '/customers', []);
    await send('PUT', '/customers', ['Oslo']);
    await send('POST', '/orders', [`order-${i}`]);
    await send('POST', '/payments', []);
    await send('GET', '/orders');
  }
});
