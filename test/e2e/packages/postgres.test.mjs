import assert from 'node:assert/strict';
import { counter } from 'momus/checkers';
import { test } from 'momus/test';
import pg from 'pg';
import { depositing } from './programs/depositing.mjs';

test.each(5)('express, pg and PostgreSQL: no deposit is lost', async (tools) => {
  await depositing(tools, 'right');
  await tools.check(counter());
});

test('clients of PostgreSQL may give prepared statements the same name', async ({ host }) => {
  await host('db').start('postgres');
  for (const n of [1, 2]) {
    const db = new pg.Pool({ host: 'db', user: 'postgres', database: 'postgres', max: 1 });
    const { rows } = await db.query({ name: 'add', text: `SELECT $1::int + ${n} AS sum`, values: [1] });
    assert.equal(rows[0].sum, 1 + n);
  }
});
