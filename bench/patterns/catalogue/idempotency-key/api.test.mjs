import { test } from 'momus/test';
import { accept, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('idempotency-key', { accept }, async ({ host }) => {
  await start(host, ['postgres'], env);
  await send(201, 'POST /top-ups', { cents: 500 }, { 'idempotency-key': '7c9e6679-7425-40de-944b-e07fc1f90ae7' });
  same(await send(200, 'GET /wallet'), { cents: 500 });
});
