import { test } from 'momus/test';
import { accept, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('unique-email', { accept }, async ({ host }) => {
  await start(host, ['postgres'], env);
  await send(202, 'POST /signup', { email: 'ann@example.test' });
});
