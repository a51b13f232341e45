import { test } from 'momus/test';
import { accept, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('lost-update', { accept }, async ({ host }) => {
  await start(host, ['postgres'], env);
  await send(200, 'POST /accounts/1/deposits', { amount: 10 });
  same(await send(200, 'GET /accounts/1'), { balance: 10 });
});
