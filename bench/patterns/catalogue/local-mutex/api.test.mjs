import { test } from 'momus/test';
import { accept, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('local-mutex', { accept }, async ({ host }) => {
  await start(host, ['redis'], env);
  await host('api2').start('service.mjs', { env });
  await send(204, 'POST /likes');
  await send(204, 'POST api2/likes');
});
