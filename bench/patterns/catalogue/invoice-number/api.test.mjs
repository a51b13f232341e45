import { test } from 'momus/test';
import { accept, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('invoice-number', { accept }, async ({ host }) => {
  await start(host, ['redis'], env);
  const { number } = await send(200, 'POST /invoices');
  same(await send(200, 'GET /invoices'), [number]);
});
