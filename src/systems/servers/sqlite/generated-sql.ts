import type { GeneratedSql } from '../shared/sql/generated/api.ts';
import {
  type Grammar,
  ROW_STATEMENTS,
  SCHEMA_STATEMENTS,
  SWAP_TABLES,
} from '../shared/sql/generated/grammar.ts';
import { VIEW, WIDE_STATEMENTS } from '../shared/sql/generated/wide.ts';
import { ERRORS } from './connection.ts';
import { readPragmas } from './pragmas.ts';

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
  wide: {
    transactional: {
      ...WIDE_STATEMENTS,
      'CREATE TRIGGER that skips rows': (c) =>
        `CREATE TRIGGER ${c.child}_trigger BEFORE ${c.pick('INSERT', 'UPDATE')} ON ${c.child} WHEN new.a = ${c.small()} BEGIN SELECT RAISE(IGNORE); END`,
      'CREATE TRIGGER on deletions': (c) =>
        `CREATE TRIGGER ${c.child}_trigger ${c.pick('BEFORE', 'AFTER')} DELETE ON ${c.child} BEGIN UPDATE t0 SET p = 'deleted' WHERE id = old.id; END`,
      'CREATE TRIGGER on a view': (c) =>
        `CREATE TRIGGER view_trigger INSTEAD OF DELETE ON ${VIEW} BEGIN DELETE FROM ${c.child} WHERE id = old.id; END`,
      'DELETE from a view': (c) => `DELETE FROM ${VIEW} WHERE ${c.where()}`,
      'REINDEX of the database': (c) => `REINDEX${c.pick('', ' NOCASE')}`,
      'ANALYZE of the database': () => 'ANALYZE',
    },
    standalone: {
      'PRAGMA optimize': (c) => `PRAGMA optimize${c.pick('', '(0x10002)')}`,
      'PRAGMA shrink_memory': () => 'PRAGMA shrink_memory',
      'PRAGMA page_size': (c) => [`PRAGMA page_size = ${c.pick('512', '1024', '65536')}`, 'VACUUM'],
    },
  },
};

const REJECTION =
  /constraint failed|no such \w+|unable to identify|already exists|already another|duplicate column|has no column|syntax error|error in (trigger|index|table|view)|foreign key mismatch|cannot (add|drop|UPDATE|INSERT|modify)|not currently supported/i;

const GENERATED_TABLES = "m.tbl_name GLOB 't[0-9]'";

export const GENERATED_SQL: GeneratedSql = {
  grammar: GRAMMAR,
  errors: ERRORS,
  settings: readPragmas,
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
