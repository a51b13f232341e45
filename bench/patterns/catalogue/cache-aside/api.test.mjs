import { test } from 'momus/test';
import { accept, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('cache-aside', { accept }, async ({ host }) => {
  await start(host, ['postgres', 'redis'], env);
  await send(204, 'PUT /product', { price: 12 });
  same(await send(200, 'GET /product'), { price: 12 });
});
