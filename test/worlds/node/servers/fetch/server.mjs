// Responds as the query says, and prints each request. On port 8083, it also prints the life of each connection.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';

async function respond(request, response) {
  const { method, url, rawHeaders, socket } = request;
  console.log(JSON.stringify([socket.number, method, url, rawHeaders, (await text(request)).slice(-50)]));
  const query = Object.fromEntries(new URL(url, 'http://server').searchParams);
  const { status = 200, to, gzip, raw, size = 3, next } = query;
  if (next === 'silence') return;
  if (next === 'reset') return socket.resetAndDestroy();
  if (raw !== undefined) return next === 'stay' ? socket.write(raw, 'latin1') : socket.end(raw);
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

for (const port of [8080, 8081]) createServer(respond).listen(port);

let connections = 0;
createServer(respond)
  .on('connection', (socket) => {
    const opened = Date.now();
    socket.number = ++connections;
    socket.on('close', () => console.log('closed', socket.number, Math.round((Date.now() - opened) / 500)));
  })
  .listen(8083);
