import { test } from 'momus/test';
import { accept, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('list-and-count', { accept }, async ({ host }) => {
  await start(host, ['postgres'], env);
  await send(200, 'POST /posts', { title: 'hello' });
  same((await send(200, 'GET /posts')).total, 1);
});
