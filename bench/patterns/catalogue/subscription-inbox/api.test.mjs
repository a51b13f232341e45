import { test } from 'momus/test';
import { accept, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('subscription-inbox', { accept }, async ({ host }) => {
  await start(host, ['postgres', 'redis'], env);
  await send(200, 'POST /webhooks/billing', { id: 'evt_Kq82', customer: 'cus_7', sequence: 2, plan: 'pro', status: 'active' });
  await send(200, 'POST /webhooks/billing', { id: 'evt_Tz15', customer: 'cus_7', sequence: 3, plan: 'team', status: 'active' });
  same(await send(200, 'GET /customers/cus_7/entitlements'), { plan: 'team', status: 'active', features: ['exports', 'projects', 'sso'] });
});
