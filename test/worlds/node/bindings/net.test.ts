// @module-tag slow
// @module-tag node-internals
import { expect, test } from 'vitest';
import { runFiles } from '../world.ts';

test('a server and its client talk over the simulated network', () => {
  const ran = runFiles({
    'main.cjs': `
      const net = require('net');
      const server = net.createServer((socket) => {
        console.log(socket.remoteAddress, socket.remoteFamily);
        socket.on('data', (data) => socket.end('you said ' + data));
      });
      server.listen(0, () => {
        const client = net.connect(server.address().port, () => client.write('hello'));
        client.on('data', (data) => console.log(String(data), data.buffer.byteLength, data.buffer instanceof ArrayBuffer));
        client.on('close', (failed) => { console.log('closed', failed); server.close(); });
      });
    `,
  });
  expect(ran).toMatchObject({
    stdout: '::ffff:127.0.0.1 IPv6\nyou said hello 14 true\nclosed false\n',
    stderr: '',
    code: 0,
  });
});
