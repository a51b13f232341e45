import type { TableChanges } from '../contents.ts';
import { type Cell, cellsOf, pagesOfTree, unusedPages } from './b-tree.ts';
import { parseCreateTable } from './create-table.ts';
import { changedPages, type Pages, UnreadableError } from './pages.ts';
import { idColumnsOf, rowOf, type Schema, schemaOf } from './schema.ts';

/** The changes between two versions of a database. */
export interface DatabaseChanges {
  readonly tables: ReadonlyMap<string, TableChanges>;
  /** The virtual tables whose changes are not included. */
  readonly unread: readonly string[];
}

/** One b-tree in one version. */
interface TreeVersion {
  readonly numbers: ReadonlySet<number>;
  /** The cells that the other version may not have. */
  readonly cells: Cell[];
}

/** Compares two versions. It decodes only the pages that differ, besides the schema and the interior pages. Throws an `UnreadableError`. */
export function tableChanges(before: Pages, after: Pages): DatabaseChanges {
  try {
    return compare([before, after]);
  } catch (error) {
    // An offset in the file points beyond its page.
    throw error instanceof RangeError ? new UnreadableError('it is corrupt', { cause: error }) : error;
  }
}

function compare(versions: readonly [Pages, Pages]): DatabaseChanges {
  const changed = changedPages(...versions);
  const schemas = versions.map(schemaOf) as [Schema, Schema];
  const { unread } = schemas[1];
  const tables = new Map<string, TableChanges>();
  if (changed.size === 0 && versions[0].length === versions[1].length) return { tables, unread };
  const names = [...new Set(schemas.flatMap(({ trees }) => [...trees.keys()]))].sort();
  const trees = new Map(names.map((name) => [name, changedCells(versions, schemas, name, changed)]));
  addOverwrittenCells(versions, [...trees.values()], changed);
  for (const [name, pair] of trees) {
    if (pair.every(({ cells }) => cells.length === 0)) continue;
    const definitions = schemas
      .map(({ trees }) => trees.get(name)?.sql)
      .map((sql) => (sql === undefined ? undefined : parseCreateTable(sql)));
    const [old, current] = definitions.map((table, i) =>
      table === undefined ? [] : pair[i]!.cells.map((cell) => rowOf(versions[i]!, name, table, cell)),
    );
    const [added, removed] = [without(current!, old!), without(old!, current!)];
    if (added.length + removed.length === 0) continue;
    const latest = definitions[1] === undefined ? 0 : 1;
    tables.set(name, { added, removed, idColumns: idColumnsOf(schemas[latest], definitions[latest]!) });
  }
  return { tables, unread };
}

function changedCells(
  versions: readonly Pages[],
  schemas: readonly Schema[],
  name: string,
  changed: ReadonlySet<number>,
): TreeVersion[] {
  const sets = schemas.map(({ trees }, i) =>
    trees.has(name) ? pagesOfTree(versions[i]!, trees.get(name)!.root) : new Set<number>(),
  );
  return sets.map((numbers, i) => ({
    numbers,
    cells: [...numbers]
      .filter((number) => changed.has(number) || !sets[1 - i]!.has(number))
      .flatMap((number) => cellsOf(versions[i]!, number)),
  }));
}

/** An update that keeps the size of a long row may change only its overflow pages. Finding that row takes a scan of all pages. */
function addOverwrittenCells(
  versions: readonly Pages[],
  trees: readonly TreeVersion[][],
  changed: ReadonlySet<number>,
): void {
  const after = versions[1]!;
  const unexplained = new Set(changed);
  for (const [, current] of trees) {
    for (const number of changed) if (current!.numbers.has(number)) unexplained.delete(number);
    for (const { overflow } of current!.cells) for (const number of overflow) unexplained.delete(number);
  }
  if (unexplained.size > 0) for (const number of unusedPages(after)) unexplained.delete(number);
  for (const [old, current] of trees)
    for (const number of unexplained.size === 0 ? [] : current!.numbers) {
      if (changed.has(number) || !old!.numbers.has(number)) continue;
      for (const [i, cell] of cellsOf(after, number).entries()) {
        if (cell.overflow.filter((page) => unexplained.delete(page)).length === 0) continue;
        current!.cells.push(cell);
        old!.cells.push(cellsOf(versions[0]!, number)[i]!);
      }
    }
}

/** Subtracts one multiset of rows from another. */
function without(rows: readonly unknown[], others: readonly unknown[]): unknown[] {
  const counts = new Map<string, number>();
  for (const key of others.map((row) => JSON.stringify(row))) counts.set(key, (counts.get(key) ?? 0) + 1);
  return rows.filter((row) => {
    const key = JSON.stringify(row);
    const count = counts.get(key) ?? 0;
    if (count > 0) counts.set(key, count - 1);
    return count === 0;
  });
}
