import { beforeAll, expect, test } from 'vitest';
import { queryOf as mysql } from '../../../src/core/protocols/mysql/statements.ts';
import { loadParser, queryOf as postgres } from '../../../src/core/protocols/postgres/statements.ts';
import type { Query } from '../../../src/core/protocols/sql/query.ts';
import { Transaction } from '../../../src/core/protocols/sql/transaction.ts';

beforeAll(loadParser);

/** Returns `READS / WRITES / LOCKS`. */
function accessOf(query: Query): string {
  const call = new Transaction().callOf(query);
  return call === undefined
    ? 'no call'
    : [call.reads, call.writes, call.locks].map((names) => names.toSorted().join()).join('/');
}

test.each([
  ['-- update\nSELECT count(*), now() FROM s.a JOIN "B" ON true', 'B,a//'],
  ['with d as (delete from a returning *) insert into b select * from d', 'a/a,b/'],
  ['with a as (select * from a) select * from a', 'a//'],
  ['insert into a values (1) on conflict do nothing', 'a/a/'],
  ['select * from a for update of a', 'a//a'],
  ['select pg_advisory_xact_lock(1)', '//advisory lock'],
  ['lock a', 'a//a'],
  ['listen jobs', '//'],
  ['select transfer(1, 2)', '*/*/'],
  ['call p()', '*/*/'],
  ['do $$ begin end $$', '*/*/'],
  ['not sql', '*/*/'],
  ['truncate a', 'a/a/'],
  ['-- ping', 'no call'],
  ["set names 'utf8'", 'no call'],
])('PostgreSQL: %s', (sql, access) => expect(accessOf(postgres(sql))).toBe(access));

test.each([
  [
    'SELECT SQL_CALC_FOUND_ROWS wp_posts.ID FROM wp_posts LEFT JOIN wp_terms t ON (a = b) WHERE 1=1 AND (x IN (1)) ORDER BY a, b LIMIT 0, 10',
    'wp_posts,wp_terms//',
  ],
  [
    "INSERT INTO `wp_options` (`a`, `b`) VALUES ('x\\'', 1) ON DUPLICATE KEY UPDATE `a` = VALUES(`a`), `b` = VALUES(`b`)",
    'wp_options/wp_options/',
  ],
  [
    'DELETE a FROM wp_options a, wp_options b WHERE a.x = CONCAT(1, SUBSTRING(b.x FROM 2))',
    'wp_options/wp_options/',
  ],
  ['SELECT 1 AS `a` FROM `auth_user` WHERE `auth_user`.`id` = 1 LIMIT 1 FOR UPDATE', 'auth_user//auth_user'],
  ['UPDATE LOW_PRIORITY db.a SET x = (SELECT max(y) FROM b), z = 1', 'a,b/a/'],
  ['insert a (x) select x from (select x from b) q, c # from d', 'b,c/a/'],
  ['replace into a values (1)', 'a/a/'],
  ['with q as (select * from a), r as (select 1) select * from q, r', 'a//'],
  ['select extract(day from x) from a use index (i), b', 'a,b//'],
  ["select get_lock('x', 1)", '//advisory lock'],
  ['lock tables a write, db.b read', '//a,b'],
  ['select transfer(1)', '*/*/'],
  ['call p()', '*/*/'],
  ['show full columns from a', '//'],
  ['/*!40101 SET NAMES utf8 */', 'no call'],
  ['SELECT @@SESSION.sql_mode', 'no call'],
])('MySQL: %s', (sql, access) => expect(accessOf(mysql(sql))).toBe(access));

test.each([
  [
    'SELECT "u"."id", "u"."name", "u"."email", "u"."created_at"\n FROM "u" WHERE id IN (1, 2); -- x',
    'SELECT … FROM u WHERE id IN (1, 2)',
    'SELECT … FROM u WHERE id IN (?)',
  ],
  [
    "insert into a values ($1, 'x'), ($2, -1)",
    "insert into a values ($1, 'x'), ($2, -1)",
    'insert into a values (?)',
  ],
  ['SAVEPOINT "s140_x1"', 'SAVEPOINT s140_x1', 'SAVEPOINT ?'],
  ["alter role app password 'secret'", "alter role app password '…'", 'alter role app password ?'],
])('the text and the pattern of %s', (sql, text, pattern) =>
  expect(postgres(sql)).toMatchObject({ text, pattern }),
);
