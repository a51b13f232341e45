// A slow service whose pool has a timeout. With `nested`, a transaction takes a second connection.
import { createServer } from 'node:http';
import pg from 'pg';

const pool = new pg.Pool({ host: 'db', user: 'postgres', max: 2, connectionTimeoutMillis: 2_000 });

async function work() {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    await (process.argv[2] === 'nested' ? pool : client).query('SELECT pg_sleep(0.3)');
    await client.query('COMMIT');
  } catch (error) {
    await client.query('ROLLBACK');
    throw error;
  } finally {
    client.release();
  }
}

createServer((_, response) =>
  work().then(
    () => response.end(),
    () => response.writeHead(500).end(),
  ),
).listen(80);
