// Counts an order, and enqueues its job half a second after the response.
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { Redis } from 'ioredis';

const redis = new Redis('redis://redis', { lazyConnect: true }).on('error', () => {});
const count = () => (existsSync('count') ? Number(readFileSync('count', 'utf8')) : 0);

createServer(({ method }, response) => {
  if (method === 'POST') {
    writeFileSync('count.new', String(count() + 1));
    renameSync('count.new', 'count');
    setTimeout(() => redis.lpush('jobs', 'order').catch(() => {}), 500);
  }
  response.end(JSON.stringify({ count: count() }));
}).listen(80);
