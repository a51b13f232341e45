// Counters with a write-ahead log. Each node applies a request and forwards it to its peers.
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const [log, bug, ...peers] = process.argv.slice(2);
const counters = {};
if (bug === 'hung-stop') process.on('SIGTERM', () => {});
if (bug === 'slow-stop') process.on('SIGTERM', () => setTimeout(process.exit, 15e3));

function apply({ command, key }) {
  if (command === 'add') counters[key] = (counters[key] ?? 0) + 1;
  if (command === 'remove' && !(key in counters)) return { error: 'no such key' };
  if (command === 'remove') delete counters[key];
  return { value: counters[key] ?? null, _time: Date.now() };
}

appendFileSync(log, '', { flush: true });
for (const line of readFileSync(log, 'utf8').split('\n').slice(0, -1)) apply(JSON.parse(line));

createServer(async (request, response) => {
  const body = await text(request).catch(() => '');
  if (body === '') return response.end(JSON.stringify(counters));
  const isRemoval = JSON.parse(body).command === 'remove';
  if (!(bug === 'unlogged' && isRemoval)) appendFileSync(log, `${body}\n`, { flush: bug !== 'unsynced' });
  const result = apply(JSON.parse(body));
  if (request.url === '/' && !(bug === 'unreplicated' && isRemoval))
    for (const peer of peers) await fetch(`http://${peer}:8080/peer`, { method: 'POST', body });
  // A kill during this pause leaves an indeterminate request that has taken effect.
  await sleep(20);
  response.end(JSON.stringify(result));
}).listen(8080);
