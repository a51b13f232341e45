import { test } from 'momus/test';
import { accept, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('write-skew', { accept }, async ({ host }) => {
  await start(host, ['postgres'], env);
  await send(204, 'POST /doctors/1/leave');
  await send(409, 'POST /doctors/2/leave');
});
