/** The tables of the workload `sql`. Consecutive keys are in different tables. */
export const SQL_TABLES: readonly string[] = ['items0', 'items1', 'items2'];

/** The table for predicate reads. Inserts, deletes and updates of `group_id` move its rows into and out of predicates. */
export const MEMBERS = 'members';

/** The table whose secondary index changes with every append. The other tables allow updates in place. */
const REINDEXED = 'items2';

/**
 * Statements that create the tables, in any dialect. `indexed_id` and `plain_id` are copies of the key, with and
 * without an index. `elements` is a comma-separated list. `padding` makes rows fill and split pages.
 */
export const SQL_SCHEMA: readonly string[] = SQL_TABLES.flatMap((table) => [
  `CREATE TABLE ${table} (id integer PRIMARY KEY, indexed_id integer NOT NULL, plain_id integer NOT NULL, ` +
    'last_element integer NOT NULL, elements text NOT NULL, padding text NOT NULL)',
  `CREATE INDEX ${table}_indexed ON ${table} (indexed_id${table === REINDEXED ? ', last_element' : ''})`,
]).concat(
  `CREATE TABLE ${MEMBERS} (id integer PRIMARY KEY, indexed_id integer NOT NULL, plain_id integer NOT NULL, group_id integer NOT NULL)`,
  `CREATE INDEX ${MEMBERS}_indexed ON ${MEMBERS} (group_id, indexed_id)`,
);

/** The tables that `SQL_SCHEMA` creates. */
export const ALL_TABLES: readonly string[] = [...SQL_TABLES, MEMBERS];

/**
 * Describes the first table in `created` that is not `present`. This needs its own check: every operation on a lost
 * table fails, so no history checker would see that its rows are gone.
 */
export function lostTable(created: readonly string[], present: readonly string[]): string | null {
  const lost = created.find((table) => !present.includes(table));
  return lost === undefined ? null : `the table ${lost}, which was created at the start, no longer exists`;
}

export function tableOf(key: number): string {
  return SQL_TABLES[key % SQL_TABLES.length]!;
}

/** The column through which an access path finds rows. */
export function columnOf(path: string | undefined): string {
  if (path === 'index') return 'indexed_id';
  return path === 'no-index' ? 'plain_id' : 'id';
}

/** The statement that inserts a row with its first element. Rows have up to a kilobyte of padding. */
export function insertion(key: number, element: number): string {
  const padding = 'x'.repeat((key * 389) % 1024);
  return `INSERT INTO ${tableOf(key)} VALUES (${key}, ${key}, ${key}, ${element}, '${element}', '${padding}')`;
}
