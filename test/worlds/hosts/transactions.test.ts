// @module-tag slow
import { expect, test } from 'vitest';
import { historyOf } from '../../../histories/builder.ts';
import { turns } from '../../../src/core/function-test/judging/turns.ts';
import type { Observation } from '../../../src/core/world/world.ts';
import { DatabaseWatch } from '../../../src/worlds/hosts/virtual-time/simulated/services/transactions/database-watch.ts';

const TABLES = `
  CREATE TABLE "accounts" ("id" SERIAL NOT NULL, "owner" varchar(20), "balance" numeric(10, 2) DEFAULT (0), CONSTRAINT "pk" PRIMARY KEY ("id"));
  create table if not exists public.seats (number int primary key, holder text);
  create table deposits (id serial primary key, amount int);
  create function stamp() returns trigger as $$ begin new.at = now(); return new; end $$ language plpgsql;
  create trigger stamps before update on accounts for each row execute function stamp();
  create function pay(n int) returns void as $$ update accounts set balance = balance + n $$ language sql;
  create view rich as select * from accounts where balance > 100;`;

/** What is shown when two clients do this at once, each in a transaction. */
function shownOf(one: readonly string[], other: readonly string[], begin = 'BEGIN'): Observation[] {
  const shown: Observation[] = [];
  const database = new DatabaseWatch((observation) => shown.push(observation)).reportsOf('db');
  database.onStatement(1, TABLES);
  database.onIdle(1);
  for (const [client, statements] of [one, other].entries())
    for (const sql of [begin, ...statements]) database.onStatement(client, sql);
  for (const client of [0, 1]) {
    database.onStatement(client, 'COMMIT');
    database.onIdle(client);
  }
  return shown;
}

const READ = 'SELECT "a"."balance" FROM "accounts" "a" WHERE "a"."id" = $1';
const WRITE = 'UPDATE accounts SET balance = $1 WHERE id = $2';
const ADD = 'update "accounts" set "balance" = "balance" + 5 where "id" = 1';

test.each([
  ['a lost update', [READ, WRITE], [READ, WRITE]],
  ['a lost update of a single statement', [READ, WRITE], [ADD]],
  [
    'write skew',
    ['select count(*) from seats', "insert into seats values (1, 'ann')"],
    ["insert into seats values (2, 'bob')"],
  ],
  [
    'write skew between two tables',
    ['select * from seats', ADD],
    ['select * from accounts', 'delete from only seats'],
  ],
  ['read skew', ['select * from deposits, accounts', 'select * from seats'], [ADD]],
  [
    'a lock that keeps nobody from adding rows',
    ["select * from seats where holder = 'ann' for update", ADD],
    ['insert into seats values (3)'],
  ],
  [
    'a condition on other rows',
    ['update seats set holder = 1 where 2 > (select count(*) from seats)'],
    ['update seats set holder = 1'],
  ],
  [
    'a count of others beside a queue',
    ['select * from seats where 2 > (select count(*) from seats) for update skip locked', ADD],
    ['delete from seats'],
  ],
  ['a prepared statement', ['execute pay(5)', 'select 1'], [ADD]],
  ['a view', ['select * from rich', ADD], [ADD]],
  ['a function', ['select pay(5)', 'select 1'], [ADD]],
])('%s between transactions could not show', (_, one, other) => {
  for (const shown of [shownOf(one, other), shownOf(other, one)])
    expect(shown).toMatchObject([{ f: 'database/kept-apart', node: 'db' }]);
});

test.each([
  [
    'only write',
    ['insert into deposits (amount) values (5)', ADD],
    ['insert into deposits (amount) values (5)', ADD],
  ],
  [
    'lock the row that they read',
    [`${READ} LIMIT 1 FOR UPDATE`, WRITE],
    [`${READ} FOR NO KEY UPDATE`, WRITE],
  ],
  ['read what nobody changes', [READ, 'select * from seats'], ['insert into deposits values (1)']],
  [
    'have columns with names of tables',
    ['insert into deposits (id, accounts) values (1, 2)', 'select 1'],
    ['select * from accounts', 'select 2'],
  ],
  ['read once', [READ], [ADD, 'insert into deposits values (1)']],
  [
    'take work from a queue',
    ['select * from seats limit 1 for update skip locked', 'delete from seats'],
    ['delete from seats'],
  ],
  [
    'name tables in texts and comments',
    ["select 'from accounts' -- from accounts", 'select /* from accounts */ 2'],
    [ADD],
  ],
])('transactions that %s go as they would at once', (_, one, other) => {
  expect([...shownOf(one, other), ...shownOf(other, one)]).toEqual([]);
});

test('a database that checks that transactions are serializable lets none of these through', () => {
  expect(shownOf([READ, WRITE], [READ, WRITE], 'BEGIN ISOLATION LEVEL SERIALIZABLE')).toEqual([]);
});

test('transactions that were not under way at the same time are no matter', () => {
  const shown: Observation[] = [];
  const database = new DatabaseWatch((observation) => shown.push(observation)).reportsOf('db');
  for (const client of [1, 2, 1, 2]) {
    for (const sql of ['begin', READ, WRITE, 'commit']) database.onStatement(client, sql);
    database.onIdle(client);
  }
  expect(shown).toEqual([]);
});

test('a pass is unknown only where transactions could have got in each other’s way', () => {
  const judge = (...shown: readonly Observation[]) => {
    const events = shown.map((one, i) => ({
      time: i,
      process: 'nemesis' as const,
      type: 'info' as const,
      ...one,
    }));
    return turns().check(historyOf(events), { budget: { steps: 1, bytes: 1 } });
  };
  const waited = { f: 'database/turns', node: 'db', value: null };
  expect(judge()).toMatchObject({ valid: true });
  expect(judge(waited)).toMatchObject({ valid: true, notes: [expect.stringContaining('PostgreSQL on db')] });
  expect(judge(waited, { f: 'database/kept-apart', node: 'db', value: { table: 'accounts' } })).toMatchObject(
    {
      valid: 'unknown',
      reason: expect.stringContaining('read accounts'),
    },
  );
});
