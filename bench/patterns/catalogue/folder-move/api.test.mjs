import { test } from 'momus/test';
import { accept, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('folder-move', { accept }, async ({ host }) => {
  await start(host, ['postgres'], env);
  await send(200, 'PATCH /workspaces/7/folders/2', { parent: 3 });
  await send(422, 'PATCH /workspaces/7/folders/3', { parent: 2 });
  same((await send(200, 'GET /workspaces/7/folders')).folders.map(({ parent }) => parent), [null, 3, 1]);
});
