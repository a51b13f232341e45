import { test } from 'momus/test';
import { accept, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('cart-merge', { accept }, async ({ host }) => {
  await start(host, ['redis'], env);
  const guest = { cookie: 'guest=7c1f0b9e4d2a' };
  const user = { 'x-user': 'ann' };
  await send(200, 'PUT /cart/items/mug', { quantity: 1 }, user);
  await send(200, 'PUT /cart/items/mug', { quantity: 2 }, guest);
  await send(204, 'POST /cart/merge', undefined, { ...guest, ...user });
  same((await send(200, 'GET /cart', undefined, user)).items, [{ sku: 'mug', quantity: 3 }]);
});
