// A shard or a router for 0.8.0. A shard renames the data file of the previous release when it starts.
import { appendFileSync, existsSync, fsyncSync, openSync, readFileSync, renameSync } from 'node:fs';
import { createServer } from 'node:net';
import { call, PORT } from './gossip-client.mjs';

const [role, data, bug, ...shards] = process.argv.slice(2);
const file = `${data}/elements`;
if (bug !== 'no-migration' && existsSync(`${data}/set`)) renameSync(`${data}/set`, file);
appendFileSync(file, '', { flush: true });
fsyncSync(openSync(data));

async function store({ f, value }) {
  if (f === 'read') return { type: 'ok', value: (readFileSync(file, 'utf8').match(/\d+(?=;)/g) ?? []).map(Number) };
  appendFileSync(file, ` ${value};`, { flush: bug !== 'no-sync' });
  return { type: 'ok' };
}

async function route(request) {
  if (request.f === 'add') return call({ address: shards[request.value % shards.length] }, request);
  const parts = await Promise.all(shards.map((address) => call({ address }, request)));
  return parts.find(({ type }) => type !== 'ok') ?? { type: 'ok', value: parts.flatMap(({ value }) => value) };
}

const handle = async (request) => (request.f === 'ping' ? {} : role === 'shard' ? store(request) : route(request));

createServer((socket) => {
  socket.on('error', () => {});
  let request = '';
  socket.on('data', async (chunk) => {
    request += chunk;
    if (!request.endsWith('\n')) return;
    const response = await handle(JSON.parse(request)).catch(() => ({ type: 'info', error: 'unavailable' }));
    socket.end(JSON.stringify(response));
  });
}).listen(PORT);
