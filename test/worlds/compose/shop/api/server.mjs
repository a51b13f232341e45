// Cache-aside, with its classic mistake: who reads while another writes may put the old value back into the cache.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import Redis from 'ioredis';
import pg from 'pg';

const { DATABASE_URL, REDIS_URL, CACHE } = process.env;
const db = new pg.Pool({
  connectionString: DATABASE_URL,
  connectionTimeoutMillis: 2000,
  query_timeout: 2000,
});
db.on('error', () => {});
const none = { get: async () => null, set: async () => {}, del: async () => {} };
const cache =
  CACHE === 'off'
    ? none
    : new Redis(REDIS_URL, { commandTimeout: 500, maxRetriesPerRequest: 0 }).on('error', () => {});

async function write(key, value) {
  await db.query('insert into kv values ($1, $2) on conflict (k) do update set v = $2', [key, value]);
  await cache.del(key).catch(() => {});
  return value;
}

async function read(key) {
  const cached = await cache.get(key).catch(() => null);
  if (cached !== null) return cached;
  const { rows } = await db.query('select v from kv where k = $1', [key]);
  const value = rows[0]?.v ?? 'null';
  await cache.set(key, value).catch(() => {});
  return value;
}

createServer(async (request, response) => {
  const key = request.url.slice(1);
  try {
    if (key === 'health') await db.query('select 1');
    response.end(request.method === 'PUT' ? await write(key, await text(request)) : await read(key));
  } catch (error) {
    response.statusCode = 503;
    response.end(error.message);
  }
}).listen(8080, '0.0.0.0');
