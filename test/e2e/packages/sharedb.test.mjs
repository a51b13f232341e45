import assert from 'node:assert/strict';
import { test } from 'momus/test';
import { join } from './programs/sharedb-client.mjs';

test.each(5)('sharedb: all see every edit once', async ({ host, faults, sleep, random }) => {
  await host('server').start('programs/sharedb.mjs');
  const names = ['ann', 'bob'];
  const docs = names.map((name) => host(name).run(join));
  docs[0].create({ n: 0 });
  await sleep('1 s');
  for (const doc of docs) doc.subscribe();
  await sleep('1 s');
  const edits = docs.map(async (doc) => {
    for (let n = 0; n < 10; n++) {
      doc.submitOp([{ p: ['n'], na: 1 }]);
      await sleep(random(1000));
    }
  });
  await Promise.all([faults({ for: '10 s', reconnect: names }), ...edits]);
  await sleep('30 s');
  assert.deepEqual(
    docs.map((doc) => doc.data.n),
    [20, 20],
  );
});
