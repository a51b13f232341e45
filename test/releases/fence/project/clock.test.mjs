import net from 'node:net';
import { test } from 'momus/test';

test('clock', async ({ host, record, sleep }) => {
  await host('server').start('node', 'blocking.mjs');
  const socket = net.connect(9000, 'server');
  const times = [];
  socket.on('data', () => times.push(performance.now()));
  for (let n = 0; n < 10; n++) {
    socket.write(Buffer.alloc(20_000));
    await sleep(7);
  }
  await sleep('1 s');
  socket.destroy();
  await record('responses', null, async () => times);
});
