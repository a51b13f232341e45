import { test } from 'momus/test';
import { accept, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('order-status', { accept }, async ({ host }) => {
  await start(host, ['postgres'], env);
  await send(200, 'POST /orders/1/ship');
  await send(409, 'POST /orders/1/cancel');
  same((await send(200, 'GET /orders/1')).status, 'shipped');
});
