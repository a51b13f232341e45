import { test } from 'momus/test';
import { accept, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('single-statement', { accept }, async ({ host }) => {
  await start(host, ['postgres'], env);
  await send(204, 'POST /names', { name: 'ann' });
  same(await send(200, 'GET /names'), [{ name: 'ann' }]);
});
