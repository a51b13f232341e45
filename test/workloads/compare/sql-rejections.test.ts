import { expect, test } from 'vitest';
import { GENERATED_SQL as MYSQL } from '../../../src/systems/servers/mysql/generated-sql.ts';
import { GENERATED_SQL as POSTGRES } from '../../../src/systems/servers/postgres/generated-sql.ts';
import { GENERATED_SQL as SQLITE } from '../../../src/systems/servers/sqlite/generated-sql.ts';

// The errors are a missing table, a missing column, a duplicate key, a failed check constraint, and a disk error.
test.each([
  [
    'MySQL',
    MYSQL,
    [
      { errno: 1146, sqlState: '42S02' },
      { errno: 1054, sqlState: '42S22' },
      { errno: 1062, sqlState: '23000' },
      { errno: 3819, sqlState: 'HY000', sqlMessage: "Check constraint 't0_chk_1' is violated." },
      { errno: 1030, sqlState: 'HY000', sqlMessage: 'Got error 168 from storage engine' },
    ],
  ],
  ['PostgreSQL', POSTGRES, ['42P01', '42703', '23505', '23514', '58030'].map((code) => ({ code }))],
  [
    'SQLite',
    SQLITE,
    [
      'no such table: t1',
      'no such column: x',
      'UNIQUE constraint failed: t1.u',
      'CHECK constraint failed: a < 12',
      'disk I/O error',
    ].map((message) => new Error(message)),
  ],
])('%s: rejections differ unless the order of the rows decides between them', (_, sql, errors) => {
  const [table, column, duplicate, check, disk] = errors.map((error) => sql.rejectionOf(error));
  expect(new Set([table, column, duplicate, disk]).size).toBe(4);
  expect([check, disk]).toEqual([duplicate, undefined]);
});
