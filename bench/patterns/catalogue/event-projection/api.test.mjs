import { test } from 'momus/test';
import { accept, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('event-projection', { accept }, async ({ host }) => {
  await start(host, ['postgres'], env);
  await send(201, 'POST /products/bolt-m6/movements', { id: '5d1c7e02-9b34-4a6f-8c21-f03b7a9e4d58', type: 'received', quantity: 40 });
  await send(201, 'POST /products/bolt-m6/movements', { id: 'a9e3b647-20cd-4e18-97f5-1c84d62b0e3a', type: 'shipped', quantity: 15 });
  same((await send(200, 'GET /products/bolt-m6/stock')).on_hand, 25);
});
