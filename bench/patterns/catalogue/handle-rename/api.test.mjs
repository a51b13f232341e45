import { test } from 'momus/test';
import { accept, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('handle-rename', { accept }, async ({ host }) => {
  await start(host, ['redis'], env);
  const { id } = await send(200, 'POST /users', { handle: 'ann' });
  await send(200, `PATCH /users/${id}`, { handle: 'annie' });
  same((await send(200, 'GET /handles/annie')).id, id);
  await send(404, 'GET /handles/ann');
});
