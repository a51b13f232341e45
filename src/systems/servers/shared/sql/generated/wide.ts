// The statements that only runs with wide inputs generate. The rules of `grammar.ts` apply.

import type { Choices, Productions } from './grammar.ts';

/** Integers at which an encoding changes. No expression of the grammar overflows 32 bits on them, which would depend on the plan. */
const INTEGERS = [0, -1, 127, 128, -129, 32_767, 32_768, 2 ** 23, 10 ** 9, -(10 ** 9)];

/** Values of the column `b`, which holds 20 characters. */
const TEXTS = ['', ' ', 'B1', 'b1 ', '1', "''", '%', 'äß€😀', 'x'.repeat(20)].map((text) => `'${text}'`);

/** Sizes of `p` in units of 32 bytes, around those of pages and of values that are stored apart from their row. */
const SIZES = [0, 14, 15, 16, 62, 63, 64, 126, 127, 128, 254, 256, 512, 2_049];

const LIMITS = ['0', '1', '2147483648', '9223372036854775807'];

/** The name of the view. Dumps treat it like a table. */
export const VIEW = 't5';

const integer = (c: Choices): string => String(c.random.pick(INTEGERS));
const orNull = (c: Choices, value: string): string => (c.random.chance(1 / 8) ? 'NULL' : value);
const payload = (c: Choices): string => c.payload(String(c.small()), c.random.pick(SIZES));
const list = (c: Choices, item: () => string): string =>
  Array.from({ length: c.random.pick([1, 2, 3, 9, 100]) }, item).join(', ');

/** Boundary values, and the kinds of query that the usual statements lack. */
export const WIDE_STATEMENTS: Productions = {
  'INSERT of boundary values': (c) =>
    `INSERT INTO ${c.table} (id, a, b, u, p) VALUES (${integer(c)}, ${orNull(c, integer(c))}, ${orNull(c, c.pick(...TEXTS))}, ${orNull(c, integer(c))}, ${orNull(c, payload(c))})`,
  'INSERT of repeated rows': (c) =>
    `INSERT INTO ${c.table} (id, a) VALUES ${list(c, () => `(${c.range()[0]}, ${c.small()})`)} ON CONFLICT DO NOTHING`,
  'UPDATE to a boundary value': (c) =>
    `UPDATE ${c.table} SET ${c.pick(`a = ${orNull(c, integer(c))}`, `b = ${c.pick(...TEXTS)}`)} WHERE ${c.where()}`,
  'UPDATE to a boundary size': (c) => `UPDATE ${c.table} SET p = ${payload(c)} WHERE id = ${c.range()[0]}`,
  'UPDATE with a join': (c) =>
    `UPDATE ${c.child} SET a = s.a, p = s.p FROM ${c.sibling} s WHERE ${c.child}.id = s.id + ${c.small() - 1}`,
  'DELETE with a list': (c) => `DELETE FROM ${c.table} WHERE id IN (${list(c, () => String(c.range()[0]))})`,
  'SELECT with boundary limits': (c) =>
    `SELECT id FROM ${c.table} WHERE id < 32 ORDER BY id LIMIT ${c.pick(...LIMITS)} OFFSET ${c.pick(...LIMITS.slice(0, 3))}`,
  'SELECT with a list': (c) =>
    `SELECT count(*) AS n FROM ${c.table} WHERE ${c.pick('a', 'u', 'id')} ${c.pick('IN', 'NOT IN')} (${list(c, () => orNull(c, integer(c)))}, 1)`,
  'SELECT with groups': (c) =>
    `SELECT a, count(DISTINCT u) AS n FROM ${c.table} GROUP BY a HAVING count(*) > ${c.small() - 1} ORDER BY a LIMIT 4`,
  'SELECT with a window': (c) =>
    `SELECT id, sum(a) OVER (PARTITION BY b ORDER BY id ROWS ${c.pick(...LIMITS.slice(0, 3))} PRECEDING) AS n FROM ${c.table} ORDER BY id LIMIT 4`,
  'SELECT with an outer join': (c) =>
    `SELECT count(*) AS n, sum(r.id) AS ids FROM ${c.table} l ${c.pick('LEFT', 'FULL')} JOIN ${c.child} r ON l.${c.pick('id', 'u')} = r.${c.pick('id', 'a')}`,
  'SELECT with a set operation': (c) =>
    `SELECT count(*) AS n FROM (SELECT a, u FROM ${c.table} ${c.pick('UNION', 'INTERSECT', 'EXCEPT')} SELECT a, id FROM ${c.child}) s`,
  'SELECT from a view': (c) => `SELECT count(*) AS n, sum(id) AS ids FROM ${VIEW} WHERE ${c.where()}`,
  'CREATE VIEW': (c) => `CREATE VIEW ${VIEW} AS SELECT * FROM ${c.table} WHERE ${c.where()}`,
  'DROP VIEW': () => `DROP VIEW ${VIEW}`,
};
