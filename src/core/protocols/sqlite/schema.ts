import { type Cell, cellsOf, pagesOfTree } from './b-tree.ts';
import { parseCreateTable, type TableDefinition } from './create-table.ts';
import type { Pages } from './pages.ts';
import { integerOf, valuesOf } from './record.ts';

/** A b-tree of a database. */
export interface Tree {
  readonly root: number;
  /** The statement of a table whose rows are compared. Undefined for an index, and for a table that SQLite derives from others. */
  readonly sql: string | undefined;
}

/** The b-trees of a database by name, and the virtual tables whose rows cannot be read. */
export interface Schema {
  readonly trees: ReadonlyMap<string, Tree>;
  readonly unread: readonly string[];
}

const SCHEMA_TABLE = 'sqlite_schema';
const SCHEMA_SQL = 'CREATE TABLE sqlite_schema (type, name, tbl_name, rootpage, sql)';

/** The tables in which a virtual table keeps an index, whose bytes depend on the order of insertion. */
const SHADOW_SUFFIX = /^_(data|idx|docsize|config|segments|segdir|stat|node|parent|rowid)$/;

/** Reads the schema. An empty file has no tables. */
export function schemaOf(pages: Pages): Schema {
  if (pages.length === 0) return { trees: new Map(), unread: [] };
  const entries = [...pagesOfTree(pages, 1)]
    .flatMap((number) => cellsOf(pages, number))
    .map(({ payload }) => valuesOf(pages, payload))
    .map(([type, name, , root, sql]) => ({ type, name: String(name), root: Number(root), sql: String(sql) }));
  const virtual = entries.filter(({ type, root }) => type === 'table' && root === 0);
  const isDerived = (table: string) =>
    table.startsWith('sqlite_') ||
    virtual.some(({ name }) => table.startsWith(name) && SHADOW_SUFFIX.test(table.slice(name.length)));
  const trees = new Map<string, Tree>([[SCHEMA_TABLE, { root: 1, sql: SCHEMA_SQL }]]);
  for (const { type, name, root, sql } of entries)
    if (root > 0) trees.set(name, { root, sql: type === 'table' && !isDerived(name) ? sql : undefined });
  // A full-text index has its rows in `NAME_content` or in another table, unless it is contentless.
  const unread = virtual.filter(({ sql }) => /\busing\s+(rtree|geopoly)|\bcontent\s*=\s*(''|"")/i.test(sql));
  return { trees, unread: unread.map(({ name }) => name) };
}

/** Decodes a cell of the table `name` into a plain object. A rowid that has no column is left out. */
export function rowOf(
  pages: Pages,
  name: string,
  table: TableDefinition,
  cell: Cell,
): Record<string, unknown> {
  const values = valuesOf(pages, cell.payload);
  const row = Object.fromEntries(
    table.columns.map((column, i) => [column.name, i < values.length ? values[i] : column.fallback]),
  );
  if (table.rowidColumn !== undefined) row[table.rowidColumn] = integerOf(cell.rowid ?? 0);
  return name === SCHEMA_TABLE ? { name: row.name, sql: row.sql } : row;
}

/** The columns of a table that hold its own rowids, or those of another table. */
export function idColumnsOf({ trees }: Schema, { rowidColumn, references }: TableDefinition): string[] {
  const foreign = references.filter(({ parent, parentColumn }) => {
    const sql = [...trees].find(([name]) => name.toLowerCase() === parent.toLowerCase())?.[1].sql;
    const key = sql === undefined ? undefined : parseCreateTable(sql).rowidColumn;
    return key !== undefined && (parentColumn ?? key).toLowerCase() === key.toLowerCase();
  });
  return [
    ...new Set([...(rowidColumn === undefined ? [] : [rowidColumn]), ...foreign.map(({ column }) => column)]),
  ];
}
