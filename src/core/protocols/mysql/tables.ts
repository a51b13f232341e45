import type { Part, Summary, Table } from '../sql/baseline.ts';
import type { Rows } from '../sql/session.ts';

interface Column {
  readonly name: string;
  readonly type: string;
  readonly isKey: boolean;
}

export interface MysqlTable extends Table {
  /** The name in SQL. */
  readonly source: string;
  readonly columns: readonly Column[];
  /** The time of the last change, in seconds, or 0 if there was none since the server's start. Undefined unless InnoDB keeps it. */
  readonly changedAt: number | undefined;
  /** Changes with `changedAt`, and if the table is truncated or replaced. */
  readonly stamp: string;
}

const NUMBER = /^((tiny|small|medium|big)?int|decimal|float|double|bit|year)$/;
const BINARY = /binary|blob|geom|point|linestring|polygon|vector/;

/** Quotes an identifier. */
export function quoted(name: string): string {
  return `\`${name.replaceAll('`', '``')}\``;
}

/** Quotes a string, in a session whose `sql_mode` is empty. */
export function literal(text: string): string {
  return `'${text.replace(/['\\]/g, '\\$&')}'`;
}

/** The two queries whose results `tablesIn` reads. */
export function catalogOf(database: string): string[] {
  return [
    `select table_name, engine = 'InnoDB' and create_options not like '%partitioned%', unix_timestamp(update_time), create_time, table_rows
from information_schema.tables where table_schema = ${literal(database)} and table_type in ('BASE TABLE', 'SYSTEM VERSIONED')`,
    `select table_name, column_name, data_type, column_key, privileges from information_schema.columns
where table_schema = ${literal(database)} order by ordinal_position`,
  ];
}

/** Reads the results of `catalogOf`. */
export function tablesIn([tables, columns]: readonly Rows[], database: string, user: string): MysqlTable[] {
  const columnsOf = new Map(tables!.map(([name]) => [name, [] as Column[]]));
  const denied = new Set<string | null | undefined>();
  for (const [table, name, type, key, privileges] of columns!) {
    columnsOf.get(table)?.push({ name: name!, type: type!, isKey: key === 'PRI' });
    // With --skip-grant-tables, the list may be empty.
    if (privileges && !privileges.includes('select')) denied.add(table);
  }
  return tables!
    .map(
      ([name, isInnodb, ...times]): MysqlTable => ({
        name: name!,
        key: JSON.stringify([name, columnsOf.get(name)]),
        obstacle:
          denied.has(name) || columnsOf.get(name)!.length === 0
            ? `which the user ${user} may not read`
            : undefined,
        source: `${quoted(database)}.${quoted(name!)}`,
        columns: columnsOf.get(name)!,
        changedAt: isInnodb === '1' ? Number(times[0]) : undefined,
        stamp: times.join(),
      }),
    )
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Selects the count and a digest of each bucket. */
export function summaryQuery(table: MysqlTable): string {
  const digest = `cast(conv(left(sha2(${textOf(table.columns)}, 256), 15), 16, 10) as unsigned)`;
  return `select ${bucketOf(table)}, count(*), sum(${digest}) from ${table.source} group by 1`;
}

/** Reads the result of `summaryQuery`. */
export function summariesIn(rows: Rows): Map<string, Summary> {
  return new Map(
    rows.map(([bucket, count, digest]) => [bucket!, { count: Number(count), digests: [digest!] }]),
  );
}

/** Selects rows with their buckets. */
export function rowsQuery({ table, buckets }: Part<MysqlTable>): string {
  const values = table.columns.map(({ name, type }) =>
    BINARY.test(type) ? `hex(${quoted(name)})` : type === 'bit' ? `${quoted(name)} + 0` : quoted(name),
  );
  const filter = buckets === undefined ? '' : ` where ${bucketOf(table)} in (${buckets.join()})`;
  return `select ${bucketOf(table)}, ${values.join()} from ${table.source}${filter}`;
}

/** Reads the result of `rowsQuery`. Values have the same format as those of PostgreSQL. */
export function rowsIn(rows: Rows, { columns }: MysqlTable): [string, string][] {
  const writers = columns.map(({ name, type }) => {
    const [key, write] = [JSON.stringify(name), writerOf(type)];
    return (value: string | null) => `${key}:${value === null ? 'null' : write(value)}`;
  });
  return rows.map(([bucket, ...values]) => [
    bucket!,
    `{${values.map((value, i) => writers[i]!(value)).join()}}`,
  ]);
}

function writerOf(type: string): (value: string) => string {
  if (type === 'json') return (value) => value;
  if (NUMBER.test(type)) return (value) => value.replace(/^0+(?=\d)/, '');
  if (BINARY.test(type)) return (value) => `"\\\\x${value.toLowerCase()}"`;
  return type === 'datetime' || type === 'timestamp'
    ? (value) => `"${value.replace(' ', 'T')}"`
    : JSON.stringify;
}

function bucketOf({ columns }: MysqlTable): string {
  const keys = columns.filter(({ isKey }) => isKey);
  return `(crc32(${textOf(keys.length > 0 ? keys : columns)}) & 255)`;
}

/** An expression that differs for different values. Long values are hashed, since the result is limited to `max_allowed_packet`. */
function textOf(columns: readonly Column[]): string {
  const parts = columns.map(({ name, type }) => {
    const value = /(medium|long)(text|blob)|json/.test(type) ? `sha2(${quoted(name)}, 256)` : quoted(name);
    return `quote(cast(${value} as binary))`;
  });
  return `concat_ws(',', ${parts.join()})`;
}
