import { test } from 'momus/test';
import { accept, mock, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('job-queue', { accept }, async ({ host }) => {
  await mock(host('mailer'));
  await start(host, ['redis'], env);
  await send(202, 'POST /invitations', { email: 'bob@example.com' });
});
