// A suite whose process also runs the application and a minimal Redis server. It sends one request to another host.
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { connect, createServer as createTcpServer } from 'node:net';

createTcpServer((socket) => socket.on('error', () => {}).once('data', () => socket.end('+OK\r\n'))).listen(
  6379,
);

const server = createServer(async ({ url }, response) => {
  if (url === '/cleanup') await once(connect(6379, '127.0.0.1').end('*1\r\n$7\r\nFLUSHDB\r\n'), 'data');
  else await writeFile('note', '').catch(() => {});
  response.end();
}).listen(80);
await once(server, 'listening');

for (const url of ['http://127.0.0.1/cleanup', 'http://127.0.0.1/note', 'http://api/count'])
  await (await fetch(url, { method: 'POST' })).text();
process.exit();
