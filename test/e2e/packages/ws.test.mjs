import assert from 'node:assert/strict';
import { test } from 'momus/test';
import { chat } from './programs/ws-client.mjs';

test.each(5)('ws: all hear the same lines once all are online', async ({ host, faults, sleep, random }) => {
  await host('chat').start('programs/ws.mjs');
  const names = ['ann', 'bob', 'cyd'];
  const clients = names.map((name) => host(name).run(chat, name));
  const talks = clients.map(async ({ say }) => {
    for (let n = 0; n < 8; n++) {
      say(n);
      await sleep(random(1000));
    }
  });
  await Promise.all([faults({ for: '10 s', reconnect: names }), ...talks]);
  for (const { say } of clients) say('bye');
  await sleep('20 s');
  for (const { heard } of clients) assert.deepEqual(heard, clients[0].heard);
  assert.equal(clients[0].heard.length, 27);
});
