import { test } from 'momus/test';
import { accept, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('extend-expiry', { accept }, async ({ host }) => {
  await start(host, ['redis'], env);
  await send(200, 'POST /extend');
});
