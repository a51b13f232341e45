import { test } from 'momus/test';
import { accept, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('password-reset', { accept }, async ({ host }) => {
  await start(host, ['postgres'], env);
  await send(204, 'POST /password', { token: 'token-from-the-email', password: 'new made up' });
  await send(401, 'GET /me', undefined, { cookie: 'sid=old-session' });
});
