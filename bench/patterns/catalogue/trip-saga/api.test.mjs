import { test } from 'momus/test';
import { accept, mock, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('trip-saga', { accept }, async ({ host }) => {
  await mock(host('airline'), ({ trip }) => ({ reference: `FL-${trip}` }));
  await mock(host('hotels'), ({ trip, city }) => (city === 'Venice' ? { soldOut: true } : { reference: `HT-${trip}` }));
  await start(host, ['postgres'], env);
  const venice = await send(201, 'POST /trips', { city: 'Venice' }, { 'idempotency-key': '0b8f5c1e-3d52-4c7a-9a41-6f2e8d7b1c90' });
  const lisbon = await send(201, 'POST /trips', { city: 'Lisbon' }, { 'idempotency-key': 'e47a92d3-81b6-4f05-b3c8-29d0a5f6e714' });
  same((await send(200, `GET /trips/${venice.id}`)).state, 'failed');
  same((await send(200, `GET /trips/${lisbon.id}`)).state, 'confirmed');
});
