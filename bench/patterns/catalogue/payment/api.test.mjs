import { test } from 'momus/test';
import { accept, mock, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('payment', { accept }, async ({ host }) => {
  await mock(host('payments'));
  await start(host, ['postgres'], env);
  await send(204, 'POST /orders/1/pay');
});
