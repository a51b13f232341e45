import { test } from 'momus/test';
import { accept, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('mariadb-order', { accept }, async ({ host }) => {
  await host('db').start('mariadb', { env: { MARIADB_DATABASE: 'shop' } });
  await start(host, [], env);
  same((await send(200, 'POST /orders')).left, 4);
});
