import { test } from 'momus/test';
import { accept, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('module-variable', { accept }, async ({ host }) => {
  await start(host, ['redis'], env);
  await send(204, 'POST /messages', { to: 'ann', text: 'private' });
  same(await send(200, 'GET /inbox', undefined, { 'x-user': 'ann' }), ['private']);
  same(await send(200, 'GET /inbox', undefined, { 'x-user': 'bob' }), []);
});
