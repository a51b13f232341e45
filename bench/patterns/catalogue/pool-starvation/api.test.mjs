import { test } from 'momus/test';
import { accept, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('pool-starvation', { accept }, async ({ host }) => {
  await start(host, ['postgres'], { ...env, POOL: env.VARIANT === 'buggy-pool-10' ? '10' : '2' });
  await send(204, 'POST /notes');
});
