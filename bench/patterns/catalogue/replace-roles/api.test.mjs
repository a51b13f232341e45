import { test } from 'momus/test';
import { accept, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('replace-roles', { accept }, async ({ host }) => {
  await start(host, ['redis'], env);
  await send(204, 'PUT /roles', { roles: ['editor', 'billing'] });
  await send(204, 'POST /articles');
});
