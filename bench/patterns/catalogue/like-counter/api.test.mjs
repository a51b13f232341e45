import { test } from 'momus/test';
import { accept, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('like-counter', { accept }, async ({ host }) => {
  await start(host, ['postgres'], env);
  await send(204, 'PUT /posts/1/like', undefined, { 'x-user': 'ann' });
  await send(204, 'PUT /posts/1/like', undefined, { 'x-user': 'bob' });
  await send(204, 'DELETE /posts/1/like', undefined, { 'x-user': 'ann' });
  same((await send(200, 'GET /posts/1')).like_count, 1);
});
