import assert from 'node:assert/strict';
import { Repo } from '@automerge/automerge-repo';
import { WebSocketClientAdapter } from '@automerge/automerge-repo-network-websocket';
import { test } from 'momus/test';

function join(peerId) {
  const network = [new WebSocketClientAdapter('ws://server:8080', 1000)];
  return new Repo({ peerId, network, sharePolicy: async () => true });
}

test.each(5)('automerge-repo: all documents are alike', async ({ host, faults, sleep, random }) => {
  await host('server').start('programs/automerge.mjs');
  const names = ['ann', 'bob', 'cyd'];
  const repos = names.map((name) => host(name).run(join, name));
  await sleep('1 s');
  const { url } = repos[0].create({ n: 0 });
  await sleep('1 s');
  const docs = await Promise.all(repos.map((repo) => repo.find(url)));
  const edits = docs.map(async (doc, i) => {
    for (let n = 0; n < 10; n++) {
      doc.change((content) => void (content[`${names[i]}${random(3)}`] = n));
      await sleep(random(1000));
    }
  });
  await Promise.all([faults({ for: '10 s', reconnect: names }), ...edits]);
  await sleep('30 s');
  for (const doc of docs) assert.deepEqual(doc.doc(), docs[0].doc());
});
