import { ERRORS } from '../shared/mysql/errors.ts';
import type { GeneratedSql } from '../shared/sql/generated/api.ts';
import { type Grammar, ROW_STATEMENTS, SCHEMA_STATEMENTS } from '../shared/sql/generated/grammar.ts';

const GRAMMAR: Grammar = {
  payload: (column, size) => `repeat(left(sha2(${column}, 256), 32), ${size})`,
  transactional: {
    ...ROW_STATEMENTS,
    INSERT: (c) => `INSERT IGNORE INTO ${c.table} ${c.rows()}`,
    'INSERT ON DUPLICATE KEY': (c) =>
      `INSERT INTO ${c.table} ${c.rows()} ON DUPLICATE KEY UPDATE b = 'b${c.small()}'`,
    REPLACE: (c) => `REPLACE INTO ${c.table} ${c.rows()}`,
  },
  // A schema change commits the transaction that contains it.
  standalone: {
    ...SCHEMA_STATEMENTS,
    'RENAME TABLE': (c) =>
      `RENAME TABLE ${c
        .swap()
        .map((names) => names.join(' TO '))
        .join(', ')}`,
    TRUNCATE: (c) => `TRUNCATE ${c.table}`,
    'ADD COLUMN that is generated': (c) =>
      `ALTER TABLE ${c.table} ADD COLUMN ${c.column} integer AS (u * 2) ${c.pick('VIRTUAL', 'STORED')}`,
    'ADD COLUMN in the middle': (c) =>
      `ALTER TABLE ${c.table} ADD COLUMN ${c.column} integer DEFAULT 1 AFTER id`,
    'MODIFY COLUMN': (c) =>
      `ALTER TABLE ${c.table} MODIFY ${c.pick('u bigint', 'u integer', 'b varchar(20)', 'b varchar(300)')}`,
    'ALTER TABLE ROW_FORMAT': (c) =>
      `ALTER TABLE ${c.table} ROW_FORMAT = ${c.pick('DYNAMIC', 'COMPACT', 'REDUNDANT', 'COMPRESSED')}`,
    'CREATE INDEX on a prefix': (c) => `CREATE INDEX ${c.index} ON ${c.table} (p(${8 * c.small()}))`,
    'CREATE FULLTEXT INDEX': (c) => `CREATE FULLTEXT INDEX ${c.index} ON ${c.table} (b)`,
    'DROP INDEX': (c) => `DROP INDEX ${c.index} ON ${c.table}`,
    'OPTIMIZE TABLE': (c) => `OPTIMIZE TABLE ${c.table}`,
    'ANALYZE TABLE': (c) => `ANALYZE TABLE ${c.table}`,
  },
};

interface ServerError {
  readonly errno?: number;
  readonly sqlState?: string;
  readonly sqlMessage?: string;
}

/** The SQLSTATE classes that a row determines, and those that the schema determines. */
const ROW_STATES = /^(21|22|23)/;
const SCHEMA_STATES = /^(0A|42)/;

/** This error of a row has the general SQLSTATE. */
const CHECK_CONSTRAINT_VIOLATED = 3819;

/** Errors with the general SQLSTATE that concern constraints and generated columns. */
const REJECTED_MESSAGES = /constraint|generated column|functional index|same name|FULLTEXT/i;

const IS_GENERATED = "table_schema = database() AND table_name LIKE 't_'";

export const GENERATED_SQL: GeneratedSql = {
  grammar: GRAMMAR,
  errors: [{ match: 'ER_TABLE_DEF_CHANGED', name: 'table-changed', definite: false }, ...ERRORS],
  rejectionOf(error) {
    const { errno, sqlState = '', sqlMessage = '' } = error as ServerError;
    if (ROW_STATES.test(sqlState) || errno === CHECK_CONSTRAINT_VIOLATED) return 'invalid row';
    return SCHEMA_STATES.test(sqlState) || (sqlState === 'HY000' && REJECTED_MESSAGES.test(sqlMessage))
      ? String(errno)
      : undefined;
  },
  setup: ["SELECT get_lock(concat('session', connection_id()), 0)"],
  fence: ["SELECT get_lock(concat('session', id), 3600) FROM information_schema.processlist"],
  checksum: 'crc32(p)',
  catalog:
    "SELECT table_name AS owner, 'column' AS kind, column_name AS name, concat_ws(' ', ordinal_position, column_type, column_default, extra) AS definition " +
    `FROM information_schema.columns WHERE ${IS_GENERATED} UNION ALL ` +
    "SELECT table_name, 'index', concat(index_name, ' ', seq_in_index), concat_ws(' ', index_type, non_unique, column_name, sub_part) " +
    `FROM information_schema.statistics WHERE ${IS_GENERATED}`,
};
