import { test } from 'momus/test';
import { accept, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('feature-flags', { accept }, async ({ host }) => {
  await start(host, [], env);
  await send(200, 'PUT /flags/new-checkout', { enabled: true, percent: 25 }, { 'x-user': 'ann' });
  await send(200, 'PUT /flags/dark-mode', { enabled: true }, { 'x-user': 'ben' });
  const { flags } = await send(200, 'GET /flags');
  same([flags['new-checkout'].percent, flags['dark-mode'].percent], [25, 100]);
});
