import assert from 'node:assert/strict';
import { test } from 'momus/test';
import { WebSocket } from 'ws';
import { WebsocketProvider } from 'y-websocket';
import { Doc } from 'yjs';

function join() {
  const doc = new Doc();
  new WebsocketProvider('ws://server:1234', 'page', doc, { WebSocketPolyfill: WebSocket, disableBc: true });
  return doc;
}

test.each(5)('yjs and y-websocket: all documents are alike', async ({ host, faults, sleep, random }) => {
  await host('server').start('programs/yjs.mjs');
  const names = ['ann', 'bob', 'cyd'];
  const docs = names.map((name) => host(name).run(join));
  const edits = docs.map(async (doc, i) => {
    for (let n = 0; n < 10; n++) {
      doc.getText('text').insert(0, `${names[i]}${n} `);
      await sleep(random(1000));
    }
  });
  await Promise.all([faults({ for: '10 s', reconnect: names, kill: ['server'] }), ...edits]);
  await sleep('60 s');
  const texts = docs.map((doc) => doc.getText('text').toString());
  assert.equal(texts[0].split(' ').length, 31);
  assert.deepEqual(new Set(texts).size, 1);
});
