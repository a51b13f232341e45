import { test } from 'momus/test';
import { accept, mock, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('otp-attempts', { accept }, async ({ host }) => {
  await mock(host('sms'));
  await start(host, ['redis'], env);
  const { id } = await send(201, 'POST /challenges', { phone: '+15555550100' });
  await send(401, `POST /challenges/${id}/verify`, { code: '000001' });
  await send(401, `POST /challenges/${id}/verify`, { code: '000002' });
  await send(429, `POST /challenges/${id}/verify`, { code: '000003' });
});
