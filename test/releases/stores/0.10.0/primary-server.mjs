// A set for 0.7.0. The first node stores it, and the other nodes forward their requests.
import { appendFileSync, fsyncSync, openSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { call, PORT } from './gossip-client.mjs';

const [address, primary, data, bug] = process.argv.slice(2);
const append = (name, text) => appendFileSync(`${data}/${name}`, text, { flush: true });
const linesOf = (name) => readFileSync(`${data}/${name}`, 'utf8').split('\n').slice(0, -1);
append('set', '');
append('starts', 'start\n');
fsyncSync(openSync(data));

const starts = linesOf('starts').length;
const hasBug = (name) => bug === name && starts > 1;
console.log(`the primary of term 1 is ${hasBug('usurper') ? address : primary}`);
console.log(`start ${starts}`);

async function handle(request) {
  if (request.f === 'ping') return { hasJoined: !hasBug('never-joins') };
  if (address !== primary) return call({ address: primary }, request);
  if (request.f === 'read') return { type: 'ok', value: linesOf('set').map(Number) };
  if (hasBug('read-only')) return { type: 'fail', error: 'read-only' };
  append('set', `${request.value}\n`);
  return { type: 'ok' };
}

createServer((socket) => {
  socket.on('error', () => {});
  let request = '';
  socket.on('data', async (chunk) => {
    request += chunk;
    if (!request.endsWith('\n')) return;
    const response = await handle(JSON.parse(request)).catch(() => ({ type: 'info', error: 'no-primary' }));
    socket.end(JSON.stringify(response));
  });
}).listen(PORT);
