import assert from 'node:assert/strict';
import { test } from 'momus/test';
import ReconnectingWebSocket from 'reconnecting-websocket';
import { createMergeableStore } from 'tinybase';
import { createWsSynchronizer } from 'tinybase/synchronizers/synchronizer-ws-client';
import { WebSocket } from 'ws';

async function join(name) {
  const store = createMergeableStore(name);
  const socket = new ReconnectingWebSocket('ws://server:8080/notes', [], { WebSocket });
  const synchronizer = await createWsSynchronizer(store, socket);
  await synchronizer.startSync();
  return store;
}

test.each(5)('tinybase: all stores are alike', async ({ host, faults, sleep, random }) => {
  await host('server').start('programs/tinybase.mjs');
  const names = ['ann', 'bob', 'cyd'];
  const stores = await Promise.all(names.map((name) => host(name).run(join, name)));
  const edits = stores.map(async (store, i) => {
    for (let n = 0; n < 10; n++) {
      store.setCell('notes', `row${random(3)}`, names[i], n);
      await sleep(random(1000));
    }
  });
  await Promise.all([faults({ for: '10 s', reconnect: names }), ...edits]);
  await sleep('30 s');
  for (const store of stores) assert.deepEqual(store.getTables(), stores[0].getTables());
});
