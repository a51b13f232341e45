import assert from 'node:assert/strict';
import { sql } from '../duckdb-sequence/client.mjs';

/** One connection updates a row and rolls back, while another runs the statement `migration`. */
export function scenario(migration) {
  return async ({ host, sleep, random }) => {
    await host('db').start('python3', '../duckdb-sequence/server.py');
    await sql('admin', 'CREATE TABLE accounts AS SELECT 100 AS balance');
    await sql('app', 'BEGIN; UPDATE accounts SET balance = 0');
    await Promise.all([
      sleep(random(100)).then(() => sql('app', 'ROLLBACK')),
      sleep(random(100)).then(() => sql('admin', migration)),
    ]);
    assert.deepEqual(await sql('admin', 'SELECT balance FROM accounts'), [[100]]);
  };
}
