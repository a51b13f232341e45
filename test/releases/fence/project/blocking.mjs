// Blocks in a data handler while further TCP segments become due.
import net from 'node:net';

const server = net.createServer((socket) =>
  socket.on('data', ({ length }) => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
    socket.write(`${length}\n`);
  }),
);
server.listen(9000);
