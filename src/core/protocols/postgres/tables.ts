import type { Snapshot, Table } from '../sql/baseline.ts';
import type { Rows, Session } from '../sql/session.ts';

export interface PostgresTable extends Table {
  /** The name in SQL. */
  readonly source: string;
  readonly oid: string;
  /** The number by which the write-ahead log names the table, unless the table is unlogged. */
  readonly file: number | undefined;
}

/** Selects the relations that cannot be read without waiting, including the tables of locked indexes. */
export const LOCKED = `select coalesce(i.indrelid, l.relation) from pg_locks l left join pg_index i on i.indexrelid = l.relation
where l.mode = 'AccessExclusiveLock' and l.relation is not null and l.database = (select oid from pg_database where datname = current_database())`;

/** Selects the tables. It locks none of them. */
export const TABLES = `select c.oid, c.oid::regclass, coalesce(pg_partition_root(c.oid), c.oid)::regclass, c.relfilenode, c.relpersistence,
(select md5(string_agg(attnum || attname || atttypid, ',' order by attnum)) from pg_attribute where attrelid = c.oid and attnum > 0),
case when c.relkind = 'f' then 'foreign'
  when not has_schema_privilege(n.oid, 'usage') or not has_table_privilege(c.oid, 'select') then 'denied'
  when c.relrowsecurity and row_security_active(c.oid) then 'protected'
  when c.oid in (${LOCKED}) then 'locked' end
from pg_class c join pg_namespace n on n.oid = c.relnamespace
where c.relkind in ('r', 'm', 'f') and c.relispopulated and c.relpersistence <> 't' and n.nspname not in ('pg_catalog', 'information_schema')
order by c.oid`;

/** The low byte of a row's page number. */
const BUCKET = 'get_byte(tidsend(ctid), 3)';

/** Digests of a bucket. The digest of versions is faster, but a server that has lost transactions in a crash reuses their IDs. */
export const DIGESTS = {
  versions: `sum(hashint8extended(age('3'::xid)::int8 - age(xmin), 0))`,
  values: 'sum(hashtextextended((momus_row.*)::text, 0))',
};

/** Reads the result of `TABLES`. */
export function tablesIn(rows: Rows, user: string): PostgresTable[] {
  const obstacles: Readonly<Record<string, string>> = {
    foreign: 'which is a foreign table',
    denied: `which the user ${user} may not read`,
    protected: `whose rows row-level security hides from the user ${user}`,
    locked: 'which a transaction has locked',
  };
  return rows.map(([oid, source, root, file, persistence, columns, obstacle]) => ({
    name: root!.replaceAll('"', ''),
    key: [oid, root, file, columns].join(' '),
    obstacle: obstacles[obstacle ?? ''],
    source: source!,
    oid: oid!,
    file: persistence === 'p' ? Number(file) : undefined,
  }));
}

/** The queries of a snapshot, in a session whose transaction is open. */
export function queriesOf(
  session: Session,
  digests: readonly string[],
): Pick<Snapshot<PostgresTable>, 'summarize' | 'read'> {
  return {
    async summarize(tables) {
      const results = await session.query(
        tables.map(
          ({ source }) =>
            `select ${BUCKET}, count(*), ${digests.join()} from only ${source} momus_row group by 1`,
        ),
      );
      return results.map(
        (rows) =>
          new Map(
            rows.map(([bucket, count, ...sums]) => [
              bucket!,
              { count: Number(count), digests: sums as string[] },
            ]),
          ),
      );
    },
    async read(parts) {
      const selects = parts.map(({ table, buckets }) => {
        const filter = buckets === undefined ? '' : ` where ${BUCKET} in (${buckets.join()})`;
        return `select ${BUCKET}, row_to_json(momus_row.*) from only ${table.source} momus_row${filter}`;
      });
      return (await session.query(selects)) as [string, string][][];
    },
  };
}
