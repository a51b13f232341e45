// Responds as the query says, and prints each request and the end of each connection.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';

async function respond(request, response) {
  const { method, url, rawHeaders, socket } = request;
  console.log(JSON.stringify([socket.remotePort, method, url, rawHeaders, await text(request)]));
  const query = Object.fromEntries(new URL(url, 'http://server').searchParams);
  const { status = 200, to, gzip, raw, size = 3, next } = query;
  if (next === 'silence') return;
  if (next === 'reset') return socket.resetAndDestroy();
  if (raw !== undefined) return socket.end(raw);
  if (query.hints) response.writeEarlyHints({ link: '</a>; rel=preload' });
  response.writeHead(Number(status), {
    'Content-Type': 'application/json',
    'Set-Cookie': ['a=1', 'b=2'],
    ...(to && { location: to === 'self' ? url : to }),
    ...(gzip && { 'content-encoding': 'gzip' }),
  });
  const plain = Buffer.from(query.body ?? JSON.stringify('é'.repeat(size)));
  const body = gzip ? gzipSync(plain) : plain;
  if (next === undefined) return response.end(body);
  response.write(body.subarray(0, 2));
  await sleep(100);
  if (next === 'rest') response.end(body.subarray(2));
  if (next === 'close') socket.destroy();
}

for (const port of [8080, 8081])
  createServer(respond)
    .on('connection', (socket) => {
      const { remotePort } = socket;
      socket.on('close', () => console.log('closed', remotePort));
    })
    .listen(port);
