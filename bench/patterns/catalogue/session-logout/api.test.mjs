import { test } from 'momus/test';
import { accept, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('session-logout', { accept }, async ({ host }) => {
  await start(host, ['redis'], env);
  const login = await fetch('http://api:3000/login', { method: 'POST', body: new URLSearchParams({ user: 'ann' }) });
  const headers = { cookie: login.headers.get('set-cookie').split(';')[0] };
  await send(200, 'GET /account', undefined, headers);
  await send(204, 'POST /logout', undefined, headers);
  await send(401, 'GET /account', undefined, headers);
});
