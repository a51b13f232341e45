import type { GeneratedSql } from '../shared/sql/generated/api.ts';
import {
  type Grammar,
  ROW_STATEMENTS,
  SCHEMA_STATEMENTS,
  SWAP_TABLES,
} from '../shared/sql/generated/grammar.ts';
import { ERRORS } from './connection.ts';

const GRAMMAR: Grammar = {
  payload: (column, size) => `printf('%.${32 * size}c', char(97 + abs(${column}) % 26))`,
  transactional: {
    ...ROW_STATEMENTS,
    ...SCHEMA_STATEMENTS,
    INSERT: (c) => `INSERT OR IGNORE INTO ${c.table} ${c.rows()}`,
    'INSERT OR FAIL': (c) => `INSERT OR ${c.pick('FAIL', 'ABORT')} INTO ${c.table} ${c.rows()}`,
    'INSERT ON CONFLICT': (c) =>
      `INSERT INTO ${c.table} ${c.rows()} ON CONFLICT (id) DO UPDATE SET a = excluded.a, p = excluded.p`,
    REPLACE: (c) => `REPLACE INTO ${c.table} ${c.rows()}`,
    'DELETE of all rows': (c) => `DELETE FROM ${c.table}`,
    'CREATE TABLE': (c) => `CREATE TABLE ${c.table} (${c.columns()})${c.pick('', ' WITHOUT ROWID')}`,
    'ADD COLUMN that is generated': (c) => `ALTER TABLE ${c.table} ADD COLUMN ${c.column} integer AS (a * 2)`,
    'CREATE INDEX that is partial': (c) =>
      `CREATE INDEX ${c.index} ON ${c.table} (a) WHERE a >= ${c.small()}`,
    'CREATE INDEX on large values': (c) => `CREATE INDEX ${c.index} ON ${c.table} (p COLLATE NOCASE)`,
    'DROP INDEX': (c) => `DROP INDEX ${c.index}`,
    'CREATE TRIGGER': (c) =>
      `CREATE TRIGGER ${c.child}_trigger AFTER ${c.pick('INSERT', 'UPDATE OF b')} ON ${c.child} BEGIN UPDATE t0 SET p = 'triggered' WHERE id = abs(new.id); END`,
    'DROP TRIGGER': (c) => `DROP TRIGGER ${c.child}_trigger`,
    REINDEX: (c) => `REINDEX ${c.table}`,
    ANALYZE: (c) => `ANALYZE ${c.table}`,
  },
  standalone: {
    'RENAME TABLE': SWAP_TABLES,
    VACUUM: () => 'VACUUM',
    'PRAGMA auto_vacuum': (c) => [`PRAGMA auto_vacuum = ${c.pick('NONE', 'FULL', 'INCREMENTAL')}`, 'VACUUM'],
    'PRAGMA incremental_vacuum': (c) => `PRAGMA incremental_vacuum(${c.small()})`,
    'PRAGMA wal_checkpoint': (c) =>
      `PRAGMA wal_checkpoint(${c.pick('PASSIVE', 'FULL', 'RESTART', 'TRUNCATE')})`,
  },
};

const REJECTION =
  /constraint failed|no such \w+|unable to identify|already exists|already another|duplicate column|has no column|syntax error|error in (trigger|index|table)|foreign key mismatch|cannot (add|drop|UPDATE|INSERT)/i;

const GENERATED_TABLES = "m.tbl_name GLOB 't[0-9]'";

export const GENERATED_SQL: GeneratedSql = {
  grammar: GRAMMAR,
  errors: ERRORS,
  rejectionOf(error) {
    const { message } = error as Error;
    return message.includes('malformed') ? undefined : REJECTION.exec(message)?.[0];
  },
  setup: ["SELECT lock('shared')", 'PRAGMA foreign_keys = ON'],
  // A killed process may have left a commit without a sync. A further commit syncs it.
  fence: ["SELECT lock('exclusive')", 'CREATE TABLE IF NOT EXISTS fence (n)', 'INSERT INTO fence VALUES (1)'],
  catalog:
    `SELECT m.tbl_name AS owner, m.type AS kind, m.name, m.sql AS definition FROM sqlite_master m WHERE ${GENERATED_TABLES} UNION ALL ` +
    `SELECT m.name, 'column', c.name, c.type FROM sqlite_master m, pragma_table_info(m.name) c WHERE m.type = 'table' AND ${GENERATED_TABLES}`,
};
