// Sends concurrent requests through small shared pools. Each statement names its driver and the line that sends it.
// The tracker may instead name a line below `waits`, which waits for a statement that has lost its stack.
import Redis from 'ioredis';
import knexOf from 'knex';
import { Kysely, PostgresDialect } from 'kysely';
import pg from 'pg';

const [postgresPort, redisPort] = process.argv.slice(2).map(Number);
const connection = { host: '127.0.0.1', port: postgresPort, user: 'test' };
const pool = new pg.Pool({ ...connection, max: 2 });
const kysely = new Kysely({ dialect: new PostgresDialect({ pool }) });
const knex = knexOf({ client: 'pg', version: '15', connection, pool: { min: 0, max: 2 } });
const redis = new Redis(redisPort, '127.0.0.1', { enableReadyCheck: false, protocol: 2 });

const at = (driver) => `${driver}@${/:(\d+):\d+\)?$/.exec(new Error().stack.split('\n')[2])[1]}`;

async function withPg() {
  await pool.query(`select '${at('pg')}'`);
  await new Promise((resolve) => pool.query(`select '${at('pg')}'`, resolve));
  const client = await pool.connect();
  const first = client.query(`select '${at('pg')}'`);
  const queued = client.query(`select '${at('pg')}'`);
  await Promise.all([first, queued]);
  client.release();
}

/** No promise follows these statements, so the tracker may leave them without a line. */
function withCallbacks(done) {
  // waits
  pool.connect((_, client) => {
    client.query(`select '${at('callback')}'`, () => {
      client.release();
      pool.query(`select '${at('callback')}'`, done);
    });
  });
}

async function find() {
  return knex('t').where('a', at('knex'));
}

async function withKnex() {
  await knex('t').where('a', at('knex'));
  // waits
  await find();
  await knex.transaction(async (transaction) => {
    await transaction('t').where('a', at('knex')).del();
  });
}

async function withKysely() {
  await kysely.selectFrom('t').selectAll().where('a', '=', at('kysely')).execute();
  const first = kysely.deleteFrom('t').where('a', '=', at('kysely')).execute();
  const second = kysely.deleteFrom('t').where('b', '=', at('kysely')).execute();
  await Promise.all([first, second]);
}

async function withRedis() {
  await redis.get(at('ioredis'));
  await redis.set(at('ioredis'), 1);
}

await new Promise((resolve) => redis.once('ready', resolve));
// waits
const handlers = [withPg, () => new Promise(withCallbacks), withKnex, withKysely, withRedis];
await Promise.all([1, 2, 3].flatMap(() => handlers.map((handler) => handler())));
process.exit();
