import { test } from 'momus/test';
import { accept, same, send, start } from '../_kit/client.mjs';

const env = { VARIANT: process.env.VARIANT ?? 'buggy' };

test('playlist-order', { accept }, async ({ host }) => {
  await start(host, ['postgres'], env);
  await send(200, 'POST /playlists/1/edits', { editId: 'c2a85f17-4e90-4b3d-86a2-7d1f9c04e5b6', type: 'move', track: 14, position: 1 });
  await send(200, 'POST /playlists/1/edits', { editId: '68f0d3b9-a12c-47e5-9d74-e3b6052c8fa1', type: 'remove', track: 12 });
  same((await send(200, 'GET /playlists/1')).tracks, [{ position: 1, title: 'Danza' }, { position: 2, title: 'Aria' }, { position: 3, title: 'Canon' }]);
});
