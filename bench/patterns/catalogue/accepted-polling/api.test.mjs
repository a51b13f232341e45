import { test } from 'momus/test';
import { accept, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('accepted-polling', { accept }, async ({ host, sleep }) => {
  await start(host, ['redis'], env);
  const { id } = await send(202, 'POST /exports');
  while ((await send(200, `GET /exports/${id}`)).status !== 'done') await sleep('1 s');
});
