import { test } from 'momus/test';
import { accept, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('write-behind', { accept }, async ({ host }) => {
  await start(host, ['postgres', 'redis'], env);
  await send(204, 'POST /usage', { units: 3 });
  await send(204, 'POST /cron/flush');
  await send(204, 'POST /usage', { units: 4 });
  await send(204, 'POST /cron/flush');
  same(await send(200, 'GET /usage'), { units: 7 });
});
