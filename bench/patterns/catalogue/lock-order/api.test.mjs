import { test } from 'momus/test';
import { accept, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('lock-order', { accept }, async ({ host }) => {
  await start(host, ['postgres'], env);
  await send(204, 'POST /transfers', { from: 1, to: 2, amount: 10 });
  await send(204, 'POST /transfers', { from: 2, to: 1, amount: 3 });
});
