import { test } from 'momus/test';
import { accept, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('etag', { accept }, async ({ host }) => {
  await start(host, ['redis'], env);
  await send(204, 'PUT /page', { text: 'final' }, { 'if-match': '"1"' });
  same(await send(200, 'GET /page'), { text: 'final' });
});
