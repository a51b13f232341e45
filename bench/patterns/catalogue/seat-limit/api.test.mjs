import { test } from 'momus/test';
import { accept, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('seat-limit', { accept }, async ({ host }) => {
  await start(host, ['redis'], env);
  await send(204, 'POST /bookings', { name: 'ann' });
  await send(204, 'POST /bookings', { name: 'bob' });
  await send(409, 'POST /bookings', { name: 'cyd' });
});
