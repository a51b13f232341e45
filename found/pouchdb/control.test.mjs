import assert from 'node:assert/strict';
import { test } from 'momus/test';
import httpAdapter from 'pouchdb-adapter-http';
import memory from 'pouchdb-adapter-memory';
import PouchDB from 'pouchdb-core';
import replication from './patched.mjs';

for (const plugin of [memory, httpAdapter, replication]) PouchDB.plugin(plugin);

function replicate() {
  const local = new PouchDB('notes', { adapter: 'memory' });
  local.replicate.from('http://server:5984/notes', { live: true, retry: true });
  return local;
}

test.each(50)('all notes arrive, though the server is busy at times', async ({ host, sleep }) => {
  await host('server').start('server.mjs');
  const local = host('phone').run(replicate);
  await sleep('1 min');
  assert.equal((await local.info()).doc_count, 1000);
});
