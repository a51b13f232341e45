import { test } from 'momus/test';
import { accept, mock, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('partial-refund', { accept }, async ({ host }) => {
  await mock(host('payments'), ({ reference }) => ({ id: `psp_${reference.slice(3)}` }));
  await start(host, ['postgres'], env);
  await send(201, 'POST /charges/ch_1/refunds', { cents: 7000, reason: 'damaged' }, { 'idempotency-key': '3f6b2a90-c7d4-4e81-a5b9-8d20e1f47c63' });
  await send(409, 'POST /charges/ch_1/refunds', { cents: 5000, reason: 'late' }, { 'idempotency-key': '91d4e8c5-6a07-42bf-8e3d-b75c0f2a6198' });
  same((await send(200, 'GET /charges/ch_1')).refunded, 7000);
});
