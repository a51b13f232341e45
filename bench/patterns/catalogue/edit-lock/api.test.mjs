import { test } from 'momus/test';
import { accept, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('edit-lock', { accept }, async ({ host }) => {
  await start(host, ['redis'], env);
  const { token } = await send(200, 'PUT /pages/home/lock', {}, { 'x-user': 'ann' });
  await send(200, 'PUT /pages/home/lock', { takeOver: true }, { 'x-user': 'bob' });
  await send(204, 'DELETE /pages/home/lock', undefined, { 'lock-token': token });
  same((await send(200, 'GET /pages/home/lock')).owner, 'bob');
});
