import { test } from 'momus/test';
import { accept, mock, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('outbox', { accept }, async ({ host }) => {
  await mock(host('shipping'));
  await start(host, ['postgres'], env);
  await send(201, 'POST /orders', { item: 'tea' });
});
