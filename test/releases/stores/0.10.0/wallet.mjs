// A wallet in files, PostgreSQL or Redis. A purchase reads the balance and then makes two separate writes.
import { randomUUID } from 'node:crypto';
import { readFile, rename, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';

const STORES = {
  files: () => ({
    get: (key) => readFile(key, 'utf8').catch(() => 0),
    async set(key, value) {
      const draft = `${randomUUID()}.tmp`;
      await writeFile(draft, String(value));
      await rename(draft, key);
    },
  }),
  async postgres() {
    const { default: pg } = await import('pg');
    const pool = new pg.Pool({ host: 'db', user: 'postgres' }).on('error', () => {});
    pool.on('connect', (client) => client.on('error', () => {}));
    for (const key of ['spent', 'items']) await pool.query(`create table if not exists ${key} as select 0 as value`);
    return {
      get: async (key) => (await pool.query(`select value from ${key}`)).rows[0].value,
      set: (key, value) => pool.query(`update ${key} set value = $1`, [value]),
    };
  },
  async redis() {
    const { Redis } = await import('ioredis');
    return new Redis('redis://db', { autoResendUnfulfilledCommands: false, commandTimeout: 1_000 }).on('error', () => {});
  },
};

const store = await STORES[process.argv[2]]();
const read = async () => ({ spent: Number(await store.get('spent')), items: Number(await store.get('items')) });

async function buy() {
  const { spent, items } = await read();
  await store.set('spent', spent + 5);
  await store.set('items', items + 1);
  return {};
}

createServer(async ({ method }, response) => {
  try {
    response.end(JSON.stringify(await (method === 'GET' ? read() : buy())));
  } catch {
    response.writeHead(500).end('{}');
  }
}).listen(80);
