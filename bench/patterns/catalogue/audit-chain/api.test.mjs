import { test } from 'momus/test';
import { accept, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('audit-chain', { accept }, async ({ host }) => {
  await start(host, [], env);
  await send(201, 'POST /contracts/lease/signatures', { signer: 'ann@example.com' });
  await send(201, 'POST /contracts/lease/signatures', { signer: 'bob@example.com' });
  const { trail, intact } = await send(200, 'GET /contracts/lease/signatures');
  same([trail.length, intact], [2, true]);
});
