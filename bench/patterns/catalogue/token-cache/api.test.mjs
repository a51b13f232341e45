import { test } from 'momus/test';
import { accept, mock, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('token-cache', { accept }, async ({ host }) => {
  await mock(host('oauth'), () => ({ access_token: crypto.randomUUID(), expires_in: 3600 }));
  await mock(host('carrier'), ({ grams }) => ({ cents: 400 + grams }));
  await start(host, [], env);
  same((await send(200, 'GET /quote?grams=100')).cents, 500);
  same((await send(200, 'GET /quote?grams=250')).cents, 650);
});
