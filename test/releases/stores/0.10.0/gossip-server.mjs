// An eventually consistent store for 0.6.0. Every node keeps a durable log of all updates, ordered by Lamport timestamps.
import { appendFileSync, fsyncSync, openSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { call, PORT } from './gossip-client.mjs';

const [id, data, repair, ...peers] = process.argv.slice(2);
const file = `${data}/log`;
appendFileSync(file, '', { flush: true });
fsyncSync(openSync(data));

const byTimestamp = (a, b) => a.time - b.time || a.origin.localeCompare(b.origin);
const nameOf = ({ time, origin }) => `${time}@${origin}`;
const log = readFileSync(file, 'utf8').split('\n').slice(0, -1).map((line) => JSON.parse(line)).sort(byTimestamp);
const valuesOf = (key) => log.filter((update) => update.key === key).map(({ value }) => value);
const members = () => peers.filter((address) => valuesOf(address).at(-1) !== 'left');

function merge(updates) {
  const known = new Set(log.map(nameOf));
  const added = updates.filter((update) => !known.has(nameOf(update)));
  if (added.length === 0) return;
  appendFileSync(file, added.map((update) => `${JSON.stringify(update)}\n`).join(''), { flush: true });
  log.push(...added);
  log.sort(byTimestamp);
}

function broadcast(updates) {
  for (const address of members()) call({ address }, { f: 'merge', value: updates }).catch(() => {});
}

function handle({ f, key, value }) {
  if (f === 'read') return valuesOf(key);
  if (f === 'merge') return merge(value);
  const update = { time: (log.at(-1)?.time ?? 0) + 1, origin: id, key, value };
  merge([update]);
  // Without repair, a node never gets an update that it has missed.
  if (repair === 'false') broadcast([update]);
}

if (repair === 'true') setInterval(() => broadcast(log), 300);
createServer((socket) => {
  socket.on('error', () => {});
  let request = '';
  socket.on('data', (chunk) => {
    request += chunk;
    if (request.endsWith('\n')) socket.end(JSON.stringify(handle(JSON.parse(request)) ?? null));
  });
}).listen(PORT);
