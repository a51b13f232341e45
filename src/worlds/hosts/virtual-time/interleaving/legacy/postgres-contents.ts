import { ConnectionError } from '../../../../../core/protocols/contents.ts';
import type { LegacyLogin } from '../../../../../core/world/interleaving.ts';
import type { Connection } from '../connection.ts';
import { type Contents, MAX_ROWS } from './contents.ts';

const PROTOCOL_3 = 196_608;

const TABLES = `select c.oid::regclass from pg_class c join pg_namespace n on n.oid = c.relnamespace
where c.relkind = 'r' and c.relpersistence <> 't' and n.nspname not in ('pg_catalog', 'information_schema')
and has_schema_privilege(n.oid, 'usage') and has_table_privilege(c.oid, 'select') order by c.oid`;

/** Returns the user and the database of a startup message, or undefined if the bytes are not one. */
export function loginIn(bytes: Buffer): readonly string[] | undefined {
  if (bytes.length < 9 || bytes.readUInt32BE(4) >>> 16 !== PROTOCOL_3 >>> 16) return undefined;
  const fields = bytes.toString('utf8', 8).split('\0');
  const fieldOf = (name: string) => fields[fields.findIndex((field, i) => i % 2 === 0 && field === name) + 1];
  return fields.includes('user')
    ? [fieldOf('user')!, fieldOf(fields.includes('database') ? 'database' : 'user')!]
    : undefined;
}

/** Logs in to PostgreSQL without a password, which its default configuration allows on its own host. */
export async function postgresContents(
  connection: Connection,
  login: LegacyLogin['login'],
): Promise<Contents> {
  const [user, database] = login[0]!;
  const version = Buffer.alloc(4);
  version.writeUInt32BE(PROTOCOL_3);
  await rowsOf(connection, message('', version, `user\0${user}\0database\0${database}\0\0`));
  const query = (sql: string) => rowsOf(connection, message('Q', `${sql}\0`));
  return {
    async read(skipped) {
      const names = (await query(TABLES)).map(([name]) => name!);
      const tables = new Map(names.map((name) => [name.replaceAll('"', ''), [] as string[]]));
      const lists = [...tables.values()];
      const selects = names.flatMap((name, i) =>
        skipped.has(name.replaceAll('"', ''))
          ? []
          : [`(select ${i}, row_to_json(momus_row) from only ${name} momus_row limit ${MAX_ROWS + 1})`],
      );
      for (const [i, row] of await query(selects.join(' union all '))) lists[Number(i)]?.push(row!);
      return tables;
    },
    async skipIds(count) {
      const sequences = `pg_sequence where has_sequence_privilege(seqrelid, 'usage')`;
      await query(`select nextval(seqrelid) from generate_series(1, ${count}), ${sequences}`);
    },
  };
}

function message(type: string, ...parts: readonly (string | Buffer)[]): Buffer {
  const body = Buffer.concat([Buffer.alloc(4), ...parts.map((part) => Buffer.from(part))]);
  body.writeUInt32BE(body.length);
  return Buffer.concat([Buffer.from(type), body]);
}

/** Sends a message, and returns the rows of its response as text. */
async function rowsOf(connection: Connection, request: Buffer): Promise<string[][]> {
  const rows: string[][] = [];
  let error: string | undefined;
  let data = Buffer.alloc(0);
  await connection.exchange(request, (bytes) => {
    if (bytes === null) return error;
    data = Buffer.concat([data, bytes]);
    while (data.length >= 5 && data.length > data.readUInt32BE(1)) {
      const type = String.fromCharCode(data[0]!);
      const body = data.subarray(5, 1 + data.readUInt32BE(1));
      data = data.subarray(5 + body.length);
      if (type === 'D') rows.push(columnsOf(body));
      else if (type === 'E') error = /\0M([^\0]*)/.exec(body.toString())?.[1] ?? 'an error';
      else if (type === 'R' && body.readUInt32BE(0) !== 0) return (error = 'it asks for a password');
      else if (type === 'Z') return 'ready';
    }
    return undefined;
  });
  if (error !== undefined) throw new ConnectionError(error);
  return rows;
}

function columnsOf(row: Buffer): string[] {
  const columns: string[] = [];
  for (let at = 2; at < row.length; ) {
    const end = at + 4 + Math.max(0, row.readInt32BE(at));
    columns.push(row.toString('utf8', at + 4, end));
    at = end;
  }
  return columns;
}
