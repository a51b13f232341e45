import { test } from 'momus/test';
import { accept, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('sqlite-signup', { accept }, async ({ host }) => {
  await start(host, [], env);
  await send(204, 'POST /users', { name: 'ann', password: 'made up' });
});
