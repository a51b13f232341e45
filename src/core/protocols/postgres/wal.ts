// Finds the tables that may have changed in the write-ahead log. Unlike the statistics, the log is never late, and it covers triggers and cascades.
import type { Rows } from '../sql/session.ts';

/** More log than this is not read, since scanning the tables is then cheaper. */
const MAX_BYTES = 2 ** 22;

/** The size of the header of each page but the first of a segment. */
const PAGE_HEADER = 24;

/** A position in the log. */
export interface WalPosition {
  readonly lsn: string;
  readonly file: string;
  readonly offset: number;
  readonly pageSize: number;
  readonly database: number;
}

/** Selects the current position, unless the server is a standby. */
export const WAL_POSITION = `select lsn, w.file_name, w.file_offset, current_setting('wal_block_size'), d.oid
from (select pg_current_wal_insert_lsn() lsn where not pg_is_in_recovery() offset 0) l, pg_walfile_name_offset(lsn) w, pg_database d
where d.datname = current_database()`;

/** Reads the result of `WAL_POSITION`. */
export function positionIn([row]: Rows): WalPosition | undefined {
  return (
    row && {
      lsn: row[0]!,
      file: row[1]!,
      offset: Number(row[2]),
      pageSize: Number(row[3]),
      database: Number(row[4]),
    }
  );
}

/** Selects the log since a position, if all of it has been written to one segment file. Requires a superuser. */
export function walSince({ lsn, file, offset }: WalPosition): string {
  return `select size, encode(pg_read_binary_file('pg_wal/${file}', ${offset}, size, true), 'base64')
from (select lsn, (lsn - '${lsn}')::int8 size from pg_current_wal_insert_lsn() lsn offset 0) l
where size between 0 and ${MAX_BYTES} and pg_current_wal_lsn() >= lsn`;
}

/**
 * Returns the file numbers of the relations that the result of `walSince` may mention, or undefined if the log is incomplete. A record
 * names a relation by the OID of its database and its file number, so a search for the OID finds a superset without parsing records.
 */
export function filesIn([row]: Rows, { offset, pageSize, database }: WalPosition): Set<number> | undefined {
  const bytes = Buffer.from(row?.[1] ?? '', 'base64');
  if (row === undefined || bytes.length !== Number(row[0])) return undefined;
  const pages = [bytes.subarray(0, pageSize - (offset % pageSize))];
  for (let at = pages[0]!.length; at < bytes.length; at += pageSize)
    pages.push(bytes.subarray(at + PAGE_HEADER, at + pageSize));
  const records = Buffer.concat(pages);
  const oid = Buffer.alloc(4);
  oid.writeUInt32LE(database);
  const files = new Set<number>();
  for (let at = records.indexOf(oid); at >= 0 && at + 8 <= records.length; at = records.indexOf(oid, at + 1))
    files.add(records.readUInt32LE(at + 4));
  return files;
}
