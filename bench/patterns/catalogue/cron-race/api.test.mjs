import { test } from 'momus/test';
import { accept, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('cron-race', { accept }, async ({ host, sleep }) => {
  await start(host, ['postgres'], env);
  await send(204, 'POST /credits', { amount: 10 });
  await sleep('31 s');
  same(await send(200, 'GET /earnings'), { total: 15 });
});
