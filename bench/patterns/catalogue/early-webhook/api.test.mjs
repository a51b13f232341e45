import { test } from 'momus/test';
import { accept, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('early-webhook', { accept }, async ({ host, sleep }) => {
  await host('payments').start('provider.mjs');
  await start(host, ['redis'], env);
  await send(204, 'POST /orders/1/pay');
  await sleep('1 s');
  same(await send(200, 'GET /orders/1'), { status: 'paid' });
});
