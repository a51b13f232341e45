import type { TableChanges } from '../contents.ts';

/** A table with more rows is not compared. */
export const MAX_ROWS = 1_000_000;

/** A table, or a partition of one. */
export interface Table {
  /** The name in reports, which partitions share. */
  readonly name: string;
  /** Identifies the table and its definition. If it changes, all rows are read again. */
  readonly key: string;
  /** Why the table cannot be read, as a relative clause. */
  readonly obstacle?: string | undefined;
}

/** The number of rows in a bucket, and digests of them. A bucket is unchanged if it has a digest that it had before. */
export interface Summary {
  readonly count: number;
  readonly digests: readonly string[];
}

/** A consistent view of a database. It divides each table into buckets, so that only the buckets that have changed are transferred. */
export interface Snapshot<T extends Table> {
  readonly tables: readonly T[];
  /** False if the server shows that the table has not changed since the baseline. */
  mayHaveChanged(table: T): boolean;
  /** Returns the buckets of each table. */
  summarize(tables: readonly T[]): Promise<Map<string, Summary>[]>;
  /** Returns the rows of each table as JSON. */
  read(parts: readonly Part<T>[]): Promise<(readonly [bucket: string, row: string])[][]>;
}

/** Some buckets of a table, or all if `buckets` is undefined. */
export interface Part<T> {
  readonly table: T;
  readonly buckets?: readonly string[] | undefined;
}

interface Remembered {
  readonly name: string;
  readonly buckets: Map<string, Summary & { readonly rows: string[] }>;
}

/** The rows of a database at one time, with which later snapshots are compared. */
export class Baseline {
  /** The reason why each table is not compared, by name. */
  private readonly obstacles = new Map<string, string>();
  /** The names of the tables whose first rows are unknown. */
  private readonly unknown = new Set<string>();
  private readonly tables = new Map<string, Remembered>();

  get unread(): string[] {
    return [...this.obstacles].map(([name, obstacle]) => `the table ${name}, ${obstacle}`);
  }

  /** The number of rows that a table had. */
  sizeOf({ key }: Table): number {
    return [...(this.tables.get(key)?.buckets.values() ?? [])].reduce((sum, { count }) => sum + count, 0);
  }

  async record<T extends Table>(snapshot: Snapshot<T>): Promise<void> {
    for (const collection of [this.obstacles, this.unknown, this.tables]) collection.clear();
    const readable = this.readable(snapshot.tables);
    const summaries = await snapshot.summarize(readable);
    for (const [i, { name, key }] of readable.entries()) {
      const buckets: Remembered['buckets'] = new Map();
      for (const [bucket, summary] of summaries[i]!) buckets.set(bucket, { ...summary, rows: [] });
      this.tables.set(key, { name, buckets });
      if (this.sizeOf(readable[i]!) > MAX_ROWS)
        this.obstacles.set(name, `which has more than ${MAX_ROWS} rows`);
    }
    for (const name of this.obstacles.keys()) this.unknown.add(name);
    const filled = readable.filter(({ name }, i) => !this.unknown.has(name) && summaries[i]!.size > 0);
    for (const [i, rows] of (await snapshot.read(filled.map((table) => ({ table })))).entries()) {
      const { buckets } = this.tables.get(filled[i]!.key)!;
      for (const [bucket, row] of rows) buckets.get(bucket)?.rows.push(row);
    }
  }

  async changes<T extends Table>(snapshot: Snapshot<T>): Promise<Record<string, TableChanges>> {
    const readable = this.readable(snapshot.tables);
    const suspects = readable.filter((table) => this.tables.has(table.key) && snapshot.mayHaveChanged(table));
    const summaries = await snapshot.summarize(suspects);
    const parts: Part<T>[] = [
      ...suspects.map((table, i) => ({ table, buckets: this.changedBuckets(table, summaries[i]!) })),
      ...readable.filter(({ key }) => !this.tables.has(key)).map((table): Part<T> => ({ table })),
    ].filter(({ buckets }) => buckets?.length !== 0);
    const counts = new Map<string, Map<string, number>>();
    const count = (name: string, row: string, change: number): void => {
      const rows = counts.get(name) ?? counts.set(name, new Map()).get(name)!;
      rows.set(row, (rows.get(row) ?? 0) + change);
    };
    for (const [i, rows] of (await snapshot.read(parts)).entries()) {
      const { table, buckets = [] } = parts[i]!;
      for (const [, row] of rows) count(table.name, row, 1);
      for (const bucket of buckets)
        for (const row of this.tables.get(table.key)!.buckets.get(bucket)?.rows ?? [])
          count(table.name, row, -1);
    }
    const keys = new Set(snapshot.tables.map(({ key }) => key));
    const blocked = new Set(snapshot.tables.flatMap(({ name, obstacle }) => (obstacle ? [name] : [])));
    for (const [key, { name, buckets }] of this.tables)
      if (!keys.has(key) && !blocked.has(name))
        for (const { rows } of buckets.values()) for (const row of rows) count(name, row, -1);
    const changes = [...counts].map(
      ([name, rows]) => [name, { added: rowsOf(rows, 1), removed: rowsOf(rows, -1) }] as const,
    );
    return Object.fromEntries(
      changes
        .filter(([, { added, removed }]) => added.length + removed.length > 0)
        .sort(([a], [b]) => (a < b ? -1 : 1)),
    );
  }

  /** Notes the obstacles. If one partition cannot be read, the whole table is left out. */
  private readable<T extends Table>(tables: readonly T[]): T[] {
    const skipped = new Set(this.unknown);
    for (const { name, obstacle } of tables)
      if (obstacle !== undefined) {
        this.obstacles.set(name, obstacle);
        skipped.add(name);
      }
    return tables.filter(({ name }) => !skipped.has(name));
  }

  private changedBuckets({ key }: Table, current: ReadonlyMap<string, Summary>): string[] {
    const { buckets } = this.tables.get(key)!;
    return [...new Set([...buckets.keys(), ...current.keys()])].filter((bucket) => {
      const [before, after] = [buckets.get(bucket), current.get(bucket)];
      return (
        before?.count !== after?.count || !after!.digests.some((digest) => before!.digests.includes(digest))
      );
    });
  }
}

/** Parses the rows whose count has this sign, in an order that does not depend on their place in the table. */
function rowsOf(counts: ReadonlyMap<string, number>, sign: number): unknown[] {
  const rows = [...counts].flatMap(([row, count]) => Array<string>(Math.max(0, count * sign)).fill(row));
  return rows.sort().map(parseExactly);
}

/** Parses JSON. A number that JavaScript would round becomes a string. */
function parseExactly(json: string): unknown {
  if (!/[\d.]{16}/.test(json)) return JSON.parse(json);
  const exact = json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"?|-?\d[\d.e+-]*/gi, (token) => {
    if (token.length < 16 || /["e]/i.test(token)) return token;
    const digits = token.includes('.') ? token.replace(/\.?0*$/, '') : token;
    const isExact = digits.includes('.')
      ? String(Number(digits)) === digits
      : Number.isSafeInteger(Number(digits));
    return isExact ? token : `"${digits}"`;
  });
  return JSON.parse(exact);
}
