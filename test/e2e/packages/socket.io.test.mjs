import assert from 'node:assert/strict';
import { test } from 'momus/test';
import { io } from 'socket.io-client';

const join = () => io('http://server:3000', { retries: 100, ackTimeout: 1000 });

test.each(5)('socket.io: with retries everything arrives', async ({ host, faults, sleep, random }) => {
  await host('server').start('programs/socket.io.mjs');
  const names = ['ann', 'bob'];
  const sockets = names.map((name) => host(name).run(join));
  const talks = sockets.map(async (socket, i) => {
    for (let n = 0; n < 10; n++) {
      socket.emit('add', `${names[i]}${n}`);
      await sleep(random(1000));
    }
  });
  await Promise.all([faults({ for: '10 s', reconnect: names, partition: true }), ...talks]);
  await sleep('60 s');
  assert.equal(await sockets[0].emitWithAck('count'), 20);
});
