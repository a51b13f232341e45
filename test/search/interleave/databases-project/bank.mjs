// Registers a user unless she exists, and moves money between two accounts. The fixed version does each atomically.
import { createServer } from 'node:http';

const isFixed = process.env.VERSION === 'fixed';
const ignore = () => {};

/** `connect` resolves to a connection of a pool. */
async function sql(connect, insertUnlessPresent) {
  const using = (work) => async () => {
    const { query, release } = await connect();
    try {
      await work(query);
    } catch (error) {
      await query('rollback').catch(ignore);
      throw error;
    } finally {
      await release();
    }
  };
  await using(async (query) => {
    await query(`create table if not exists users (id serial, name varchar(9) ${isFixed ? 'unique' : ''})`);
    await query('create table if not exists accounts (name varchar(9) primary key, balance int)');
    if ((await query('select * from accounts')).length === 0)
      await query("insert into accounts values ('ann', 100), ('bob', 0)");
  })();
  return {
    '/users': using(async (query) => {
      if (isFixed) await query(insertUnlessPresent, ['ann']);
      else if ((await query('select * from users where name = ?', ['ann'])).length === 0)
        await query('insert into users (name) values (?)', ['ann']);
    }),
    '/transfers': using(async (query) => {
      if (isFixed) await query('begin');
      await query('update accounts set balance = balance - 10 where name = ?', ['ann']);
      await query('update accounts set balance = balance + 10 where name = ?', ['bob']);
      if (isFixed) await query('commit');
    }),
  };
}

const BANKS = {
  async postgres() {
    const { default: pg } = await import('pg');
    const pool = new pg.Pool({ host: 'db', user: 'postgres' }).on('error', ignore);
    pool.on('connect', (client) => client.on('error', ignore));
    return sql(async () => {
      const client = await pool.connect();
      const query = async (text, values) => (await client.query(text.replace('?', '$1'), values)).rows;
      return { query, release: () => client.release() };
    }, 'insert into users (name) values (?) on conflict do nothing');
  },

  async mysql() {
    const { createPool } = await import('mariadb');
    const account = { user: 'app', password: 'secret', database: 'bank', allowPublicKeyRetrieval: true };
    const pool = createPool({ host: 'db', ...account, connectionLimit: 2 });
    return sql(async () => {
      const connection = await pool.getConnection();
      const query = (text, values) => (values ? connection.execute(text, values) : connection.query(text));
      return { query, release: () => connection.release() };
    }, 'insert ignore into users (name) values (?)');
  },

  async redis() {
    const { Redis } = await import('ioredis');
    // By default, ioredis sends a command again if its reply is lost.
    const options = { autoResendUnfulfilledCommands: false, commandTimeout: 10_000 };
    const redis = new Redis('redis://db', options).on('error', ignore);
    await redis.msetnx({ ann: 100, bob: 0 });
    return {
      async '/users'() {
        if (isFixed) await redis.sadd('users', 'ann');
        else if ((await redis.lpos('users', 'ann')) === null) await redis.rpush('users', 'ann');
      },
      async '/transfers'() {
        if (isFixed) return redis.multi().decrby('ann', 10).incrby('bob', 10).exec();
        await redis.decrby('ann', 10);
        await redis.incrby('bob', 10);
      },
    };
  },
};

const bank = await BANKS[process.env.KIND]();
createServer(({ url }, response) =>
  bank[url]().then(
    () => response.writeHead(204).end(),
    () => response.writeHead(500).end(),
  ),
).listen(80);
