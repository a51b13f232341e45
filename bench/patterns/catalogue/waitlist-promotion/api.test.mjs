import { test } from 'momus/test';
import { accept, mock, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('waitlist-promotion', { accept }, async ({ host }) => {
  await mock(host('mail'));
  await start(host, ['postgres'], env);
  same((await send(200, 'PUT /classes/1/members/ben')).status, 'waiting');
  await send(204, 'DELETE /classes/1/members/ann');
  same((await send(200, 'PUT /classes/1/members/cleo')).status, 'waiting');
  same(await send(200, 'GET /classes/1/members'), [{ member: 'ben', status: 'confirmed' }, { member: 'cleo', status: 'waiting' }]);
});
