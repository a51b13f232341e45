import assert from 'node:assert/strict';
import { test } from 'momus/test';
import { createStore } from 'tinybase';
import { createFilePersister } from './patched.mjs';

const open = () => createFilePersister(createStore(), 'blog.json').load();

test.each(50)('synced: old posts are there after a power failure', async ({ host, sleep, random }) => {
  const server = host('server');
  await server.run(async () => {
    const persister = await open();
    for (let n = 1; n <= 100; n++) {
      persister.getStore().setCell('posts', `post${n}`, 'title', `post ${n}`);
      await persister.save();
      await sleep(random(10_000));
    }
  });
  server.losePower();
  await server.restart();

  const persister = await server.run(open);
  assert.equal(persister.getStore().getCell('posts', 'post1', 'title'), 'post 1');
});
