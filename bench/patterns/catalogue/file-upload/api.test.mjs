import { test } from 'momus/test';
import { accept, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('file-upload', { accept }, async ({ host }) => {
  await start(host, [], env);
  await send(200, 'PUT /documents/terms', { text: 'first version' });
  await send(200, 'PUT /documents/terms', { text: 'second version' });
  same((await send(200, 'GET /documents/terms')).text, 'second version');
});
