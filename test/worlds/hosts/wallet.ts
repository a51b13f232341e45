/** A service that adds to a balance in PostgreSQL, with tests of it: without a lock it loses updates. */
export const WALLET = {
  'wallet.mjs': `
import { createServer } from 'node:http';
import pg from 'pg';

const pool = new pg.Pool({ host: 'db', user: 'postgres' });
await pool.query('CREATE TABLE wallets (balance int); INSERT INTO wallets VALUES (0)');
createServer(async (_, response) => {
  const client = await pool.connect();
  await client.query('BEGIN');
  const { rows } = await client.query('SELECT balance FROM wallets ' + process.argv[2]);
  await client.query('UPDATE wallets SET balance = $1', [rows[0].balance + 1]);
  await client.query('COMMIT');
  client.release();
  response.end(String(rows[0].balance + 1));
}).listen(80);`,
  'it.test.mjs': `
import assert from 'node:assert/strict';
import { test } from 'momus/test';

for (const lock of ['', 'FOR UPDATE'])
  test('deposits ' + lock, async ({ host, record }) => {
    await host('db').start('postgres');
    await host('api').start('wallet.mjs', lock);
    const deposit = () => record('add', 1, async () => Number(await (await fetch('http://api/')).text()));
    const deposits = ['ann', 'bob', 'eve'].flatMap((name) => [host(name).run(deposit), host(name).run(deposit)]);
    assert.equal(Math.max(...(await Promise.all(deposits))), 6);
  });`,
};
