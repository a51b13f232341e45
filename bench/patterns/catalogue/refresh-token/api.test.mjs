import { test } from 'momus/test';
import { accept, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('refresh-token', { accept }, async ({ host }) => {
  await start(host, ['redis'], env);
  const { refreshToken } = await send(201, 'POST /login', { user: 'ann' });
  const { accessToken } = await send(200, 'POST /token', { refreshToken });
  same(await send(200, 'GET /me', undefined, { authorization: `Bearer ${accessToken}` }), { user: 'ann' });
});
