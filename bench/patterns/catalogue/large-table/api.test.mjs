import { test } from 'momus/test';
import { accept, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('large-table', { accept }, async ({ host }) => {
  await start(host, ['postgres'], env);
  await send(204, 'POST /products/1/buy');
});
