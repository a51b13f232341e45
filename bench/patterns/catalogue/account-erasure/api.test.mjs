import { test } from 'momus/test';
import { accept, mock, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('account-erasure', { accept }, async ({ host }) => {
  await mock(host('crm'));
  await mock(host('storage'));
  await start(host, ['postgres'], env);
  same((await send(200, 'GET /accounts/1')).email, 'ann@example.com');
  await send(202, 'DELETE /accounts/1');
  await send(404, 'GET /accounts/1');
});
