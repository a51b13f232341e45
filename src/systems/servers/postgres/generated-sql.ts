import type { GeneratedSql } from '../shared/sql/generated/api.ts';
import {
  type Choices,
  type Grammar,
  ROW_STATEMENTS,
  SCHEMA_STATEMENTS,
  SWAP_TABLES,
} from '../shared/sql/generated/grammar.ts';
import { VIEW, WIDE_STATEMENTS } from '../shared/sql/generated/wide.ts';
import { ERRORS } from './errors.ts';
import { readSettings } from './settings.ts';

const indexUsing =
  (method: string, ...columns: readonly string[]) =>
  (c: Choices) =>
    `CREATE INDEX ${c.index} ON ${c.table} USING ${method} (${c.pick(...columns)})`;

/** The name of the materialized view. Dumps treat it like a table. */
const MATERIALIZED = 't6';

/** Creates or replaces a trigger function, and a trigger that calls it. */
const trigger = (name: string, body: string, definition: string): string =>
  `CREATE OR REPLACE FUNCTION ${name}() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN ${body} END $$; CREATE TRIGGER ${name} ${definition} EXECUTE PROCEDURE ${name}()`;

const GRAMMAR: Grammar = {
  payload: (column, size) =>
    size === 1
      ? `md5(${column}::text)`
      : `(SELECT string_agg(md5((${column} * i)::text), '') FROM generate_series(1, ${size}) i)`,
  columns: 'p text, v integer[], w int4range',
  values: (column, c) => ({
    v: `ARRAY[${column} % ${c.small()}, ${column}]`,
    w: `int4range(${column}, ${column} + ${c.small()})`,
  }),
  predicates: (c) => [`v @> ARRAY[${c.small()}]`, `w && int4range(${c.range().join(', ')})`],
  transactional: {
    ...ROW_STATEMENTS,
    ...SCHEMA_STATEMENTS,
    INSERT: (c) => `INSERT INTO ${c.table} ${c.rows()} ON CONFLICT DO NOTHING`,
    'INSERT ON CONFLICT': (c) =>
      `INSERT INTO ${c.table} ${c.rows()} ON CONFLICT (id) DO UPDATE SET a = excluded.a, p = excluded.p`,
    MERGE: (c) =>
      `MERGE INTO ${c.child} t USING ${c.sibling} s ON t.id = s.id WHEN MATCHED AND s.a < ${c.small()} THEN DELETE ` +
      'WHEN MATCHED THEN UPDATE SET b = s.b WHEN NOT MATCHED THEN INSERT (id, a, p) VALUES (s.id, s.a, s.p)',
    'SELECT with row locks': (c) =>
      `SELECT count(*) AS n FROM (SELECT id FROM ${c.table} WHERE ${c.where()} FOR ${c.pick('UPDATE', 'SHARE', 'KEY SHARE')}) locked`,
    TRUNCATE: (c) => `TRUNCATE ${c.table}${c.pick('', ' CASCADE')}`,
    'DROP TABLE': (c) => `DROP TABLE ${c.table} CASCADE`,
    'ALTER COLUMN TYPE': (c) => `ALTER TABLE ${c.table} ALTER COLUMN a TYPE ${c.pick('bigint', 'integer')}`,
    'ALTER COLUMN NOT NULL': (c) => `ALTER TABLE ${c.table} ALTER COLUMN b ${c.pick('SET', 'DROP')} NOT NULL`,
    'ALTER COLUMN STORAGE': (c) =>
      `ALTER TABLE ${c.table} ALTER COLUMN p SET STORAGE ${c.pick('EXTERNAL', 'EXTENDED', 'MAIN')}`,
    'ADD COLUMN that is generated': (c) =>
      `ALTER TABLE ${c.table} ADD COLUMN ${c.column} bigint GENERATED ALWAYS AS (a * 2) STORED`,
    'ADD CONSTRAINT': (c) =>
      `ALTER TABLE ${c.child} ADD CONSTRAINT ${c.child}_c${c.random.int(2)} ${c.pick(
        'CHECK (a < 12)',
        'CHECK (a > 0) NOT VALID',
        'UNIQUE (u) DEFERRABLE INITIALLY DEFERRED',
        'EXCLUDE USING hash (u WITH =)',
        c.foreignKey(),
      )}`,
    'DROP CONSTRAINT': (c) => `ALTER TABLE ${c.child} DROP CONSTRAINT ${c.child}_c${c.random.int(2)}`,
    'CREATE INDEX that is partial': (c) =>
      `CREATE INDEX ${c.index} ON ${c.table} (a) WHERE a >= ${c.small()}`,
    'CREATE INDEX that is covering': (c) => `CREATE INDEX ${c.index} ON ${c.table} (a) INCLUDE (id, b)`,
    'CREATE INDEX USING hash': indexUsing('hash', 'a', 'b', 'u'),
    'CREATE INDEX USING gin': indexUsing('gin', 'v'),
    'CREATE INDEX USING gist': indexUsing('gist', 'w'),
    'CREATE INDEX USING spgist': indexUsing('spgist', 'w', '(b::text)'),
    'CREATE INDEX USING brin': (c) => `${indexUsing('brin', 'a', 'u', 'w')(c)} WITH (pages_per_range = 1)`,
    'DROP INDEX': (c) => `DROP INDEX ${c.index}`,
    REINDEX: (c) => `REINDEX TABLE ${c.table}`,
    CLUSTER: (c) => `CLUSTER ${c.table} USING ${c.table}_pkey`,
    ANALYZE: (c) => `ANALYZE ${c.table}`,
  },
  standalone: {
    'RENAME TABLE': SWAP_TABLES,
    // A query with several statements is one transaction.
    'CREATE TABLE that is partitioned': (c) =>
      [
        `DROP TABLE IF EXISTS ${c.child}`,
        `CREATE TABLE ${c.child} (id integer PRIMARY KEY, a integer, b varchar(20), u integer, ${GRAMMAR.columns}) PARTITION BY RANGE (id)`,
        ...['FOR VALUES FROM (0) TO (64)', 'DEFAULT'].map(
          (bounds) => `CREATE TABLE part${c.random.uint32()} PARTITION OF ${c.child} ${bounds}`,
        ),
      ].join('; '),
    VACUUM: (c) => `VACUUM ${c.pick('', 'FREEZE ', 'FULL ')}${c.table}`,
    CHECKPOINT: () => 'CHECKPOINT',
  },
  nonAtomic: {
    'CREATE INDEX CONCURRENTLY': (c) =>
      `CREATE INDEX CONCURRENTLY ${c.index} ON ${c.table} (${c.pick('a', 'b')})`,
    'DROP INDEX CONCURRENTLY': (c) => `DROP INDEX CONCURRENTLY ${c.index}`,
    'REINDEX CONCURRENTLY': (c) => `REINDEX TABLE CONCURRENTLY ${c.table}`,
  },
  wide: {
    transactional: {
      ...WIDE_STATEMENTS,
      'UPDATE of a view': (c) => `UPDATE ${VIEW} SET ${c.assignment()} WHERE ${c.where()}`,
      'CREATE MATERIALIZED VIEW': (c) =>
        `CREATE MATERIALIZED VIEW ${MATERIALIZED} AS SELECT * FROM ${c.table} WHERE ${c.where()}`,
      'REFRESH MATERIALIZED VIEW': () => `REFRESH MATERIALIZED VIEW ${MATERIALIZED}`,
      'DROP MATERIALIZED VIEW': () => `DROP MATERIALIZED VIEW ${MATERIALIZED}`,
      'DROP TRIGGER': (c) => `DROP TRIGGER ${c.pick('changes_rows', 'counts_rows')} ON ${c.child}`,
      'ANALYZE of the database': () => 'ANALYZE',
    },
    standalone: {
      'CREATE TRIGGER for rows': (c) =>
        trigger(
          'changes_rows',
          `IF NEW.a = ${c.small()} THEN RETURN NULL; END IF; NEW.b := 'triggered'; RETURN NEW;`,
          `BEFORE ${c.pick('INSERT', 'UPDATE', 'INSERT OR UPDATE')} ON ${c.child} FOR EACH ROW`,
        ),
      'CREATE TRIGGER for statements': (c) =>
        trigger(
          'counts_rows',
          'UPDATE t0 SET p = (SELECT count(*) FROM changed) WHERE id = 1; RETURN NULL;',
          `AFTER ${c.pick('UPDATE', 'DELETE')} ON ${c.child} REFERENCING OLD TABLE AS changed FOR EACH STATEMENT`,
        ),
      'CREATE DATABASE': (c) =>
        `CREATE DATABASE d0${c.pick('', ' TEMPLATE template0', ' STRATEGY file_copy')}`,
      'DROP DATABASE': () => 'DROP DATABASE d0',
      'VACUUM of the database': (c) => `VACUUM${c.pick('', ' FREEZE', ' FULL pg_class')}`,
      'REINDEX of the database': (c) => `REINDEX ${c.pick('SCHEMA public', 'TABLE pg_class')}`,
      'CLUSTER of the database': () => 'CLUSTER',
    },
  },
};

/** The SQLSTATEs that the data and the schema determine. For the errors of single rows, it matches only the class. */
const REJECTION = /^(21|22|23|(0A|27|2B|3B|3D|42|54)...|25P02|25001|55000|55006)/;

const IS_GENERATED = "t.relname ~ '^t[0-9]$'";
const PREFER_INDEXES =
  "SELECT set_config(name, 'off', false) FROM pg_settings WHERE name IN ('enable_seqscan', 'jit')";

export const GENERATED_SQL: GeneratedSql = {
  grammar: GRAMMAR,
  errors: ERRORS,
  settings: readSettings,
  rejectionOf: (error) => REJECTION.exec(String((error as { readonly code?: unknown }).code))?.[0],
  setup: ['SELECT pg_advisory_lock_shared(1)', PREFER_INDEXES],
  fence: ['SELECT pg_advisory_lock(1)'],
  dumpSetup: [PREFER_INDEXES],
  catalog: [
    "SELECT t.relname::text AS owner, 'column' AS kind, attname::text AS name, concat_ws(' ', format_type(atttypid, atttypmod), attnotnull, attstorage, pg_get_expr(adbin, adrelid)) AS definition " +
      `FROM pg_class t JOIN pg_attribute ON attrelid = t.oid LEFT JOIN pg_attrdef ON adrelid = t.oid AND adnum = attnum WHERE attnum > 0 AND NOT attisdropped AND ${IS_GENERATED}`,
    "SELECT t.relname, 'index', indexrelid::regclass::text, concat_ws(' ', pg_get_indexdef(indexrelid), indisvalid) " +
      `FROM pg_class t JOIN pg_index ON indrelid = t.oid WHERE ${IS_GENERATED}`,
    `SELECT t.relname, 'constraint', conname, pg_get_constraintdef(c.oid) FROM pg_class t JOIN pg_constraint c ON conrelid = t.oid WHERE ${IS_GENERATED}`,
  ].join(' UNION ALL '),
  probes: ['v @> ARRAY[1]', 'w && int4range(1, 256)'],
};
