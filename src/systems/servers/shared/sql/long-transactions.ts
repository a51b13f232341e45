import { setTimeout as sleep } from 'node:timers/promises';
import {
  type DeployOptions,
  internalErrorIn,
  logScale,
  type NodeLocation,
  type Parameters,
  type ProcessDeployment,
  type RandomStream,
} from '../../toolkit.ts';
import { column, runAll, type SqlSession, withSession } from './session.ts';

export const LONG_TRANSACTIONS = {
  'long-transactions': {
    type: 'boolean',
    default: false,
    omitsDefault: true,
    about: 'enables the maintenance operation long-transaction, and the integrity check batches',
  },
} as const satisfies Parameters;

export const LONG_TRANSACTIONS_TUNABLE = { 'param.long-transactions': ['true'] } as const;

/** Adapts long transactions to one database. */
export interface LongTransactionDriver {
  /** Connects to a server that accepts writes. */
  connect(node: NodeLocation, nodes: readonly NodeLocation[]): Promise<SqlSession>;
  /** Connects to the node itself, which may be a replica. */
  connectTo(node: NodeLocation): Promise<SqlSession>;
  /** Alternative ways to begin a transaction that reads from one snapshot. Each alternative is a list of statements. */
  readonly begins: readonly (readonly string[])[];
  /** The tables of the workload. */
  tables(session: SqlSession): readonly string[] | Promise<readonly string[]>;
}

/**
 * The table that long transactions write. Each row records its payload size (`bytes`) and the number of rows in its
 * batch (`total`), so that a reader can detect a partial batch. Rows of a batch that will be rolled back have `total`
 * 0.
 */
const BATCHES = 'batches';
const CREATE_TABLE =
  `CREATE TABLE IF NOT EXISTS ${BATCHES} (id integer PRIMARY KEY, batch integer NOT NULL, ` +
  'total integer NOT NULL, bytes integer NOT NULL, payload text NOT NULL)';

/** A batch has up to 4 MB, which exceeds the smallest cache sizes among the tunables. */
const MAX_ROWS = 256;
const MAX_BYTES = 16_384;

/** How long a transaction stays open after its writes, in ms. Maintenance times out after 10 s. */
const HOLD_TIME = { from: 10, to: 8_000 } as const;

/**
 * Adds transactions that are much larger and longer than a workload's transactions. They write only to their own table,
 * so they rarely conflict with clients. But they spill caches, overflow subtransaction tables, and hold back garbage
 * collection and checkpoints.
 */
export function withLongTransactions(
  deployment: ProcessDeployment,
  options: DeployOptions,
  driver: LongTransactionDriver,
): ProcessDeployment {
  if (options.parameters['long-transactions'] !== true) return deployment;
  return {
    ...deployment,
    maintenance: {
      ...deployment.maintenance,
      'long-transaction': {
        about: 'writes a large batch, holds a snapshot for up to 8 s, and checks that the snapshot is stable',
        async run(node, { nodes, random, signal, reportCorruption }) {
          const report = (problem: string | null): void => {
            if (problem !== null) reportCorruption(problem);
          };
          // Checks from a second session that no partial batch is visible. Other errors are ignored, because a lock may block
          // that reader.
          const observe = () =>
            withSession(driver.connectTo(node), findPartialBatch, signal).then(report, (error: unknown) =>
              report(internalErrorIn(error) ?? null),
            );
          const work = async (session: SqlSession): Promise<void> => {
            await session.query(CREATE_TABLE);
            const tables = (await driver.tables(session)).filter((table) => table !== BATCHES);
            const commits = random.chance(2 / 3);
            await runAll(session, random.pick(driver.begins));
            if (random.chance(2 / 3)) await writeBatch(session, random, commits);
            const before = await contentsOf(session, tables);
            await sleep(logScale(random, HOLD_TIME.from, HOLD_TIME.to), undefined, { signal });
            await observe();
            report(differenceOf(before, await contentsOf(session, tables)));
            await session.query(commits ? 'COMMIT' : 'ROLLBACK');
          };
          await withSession(driver.connect(node, nodes), work, signal);
          await observe();
        },
      },
    },
    integrity: {
      ...deployment.integrity,
      batches: {
        about: 'each batch of a long transaction is complete or absent',
        check: (nodes) =>
          withSession(driver.connect(nodes[0]!, nodes), async (session) => {
            await session.query(CREATE_TABLE);
            return findPartialBatch(session);
          }),
      },
    },
  };
}

/** Deletes an earlier batch and inserts a new batch. Half the time each row gets a savepoint, and some rows are rolled back. */
async function writeBatch(session: SqlSession, random: RandomStream, commits: boolean): Promise<void> {
  const earlier = await column(session, `SELECT DISTINCT batch FROM ${BATCHES} ORDER BY batch`);
  if (earlier.length > 1) await session.query(`DELETE FROM ${BATCHES} WHERE batch = ${random.pick(earlier)}`);
  const batch = random.int(2 ** 22);
  const hasSavepoints = random.chance(1 / 2);
  // Always keep the first row, so that two batches with the same number conflict and cannot both commit.
  const isKept = Array.from(
    { length: logScale(random, 8, MAX_ROWS) },
    (_, i) => i === 0 || !hasSavepoints || random.chance(7 / 8),
  );
  const total = commits ? isKept.filter(Boolean).length : 0;
  const text = Array.from({ length: MAX_BYTES / 8 }, () =>
    random.uint32().toString(16).padStart(8, '0'),
  ).join('');
  const maxBytes = logScale(random, 64, MAX_BYTES);
  for (const [i, keep] of isKept.entries()) {
    const bytes = random.between(1, maxBytes);
    const row = [batch * MAX_ROWS + i, batch, total, bytes, `'${text.slice(-bytes)}'`];
    if (hasSavepoints) await session.query(`SAVEPOINT before_row_${i}`);
    await session.query(`INSERT INTO ${BATCHES} VALUES (${row.join(', ')})`);
    if (!keep) await session.query(`ROLLBACK TO SAVEPOINT before_row_${i}`);
  }
}

/** Describes the first batch that is only partly visible, or returns null. */
async function findPartialBatch(session: SqlSession): Promise<string | null> {
  const { rows } = await session.query(
    `SELECT batch, count(*) AS visible, max(total) AS expected FROM ${BATCHES} GROUP BY batch ` +
      'HAVING count(*) <> max(total) OR sum(length(payload)) <> sum(bytes) ORDER BY batch',
  );
  if (rows.length === 0) return null;
  const [batch, visible, expected] = Object.values(rows[0]!).map(Number);
  if (expected === 0)
    return `${visible} rows of batch ${batch} are visible, although its transaction never committed`;
  return visible === expected
    ? `a row of batch ${batch} has a payload of the wrong length`
    : `${visible} rows of batch ${batch} are visible, but its transaction committed ${expected}`;
}

/** The rows of these tables, each as a line of text that begins with its table and key. */
async function contentsOf(session: SqlSession, tables: readonly string[]): Promise<Set<string>> {
  const contents = new Set<string>();
  for (const table of tables)
    for (const { padding: _, ...row } of (await session.query(`SELECT * FROM ${table}`)).rows)
      contents.add(`${table} (${Object.values(row).join(', ')})`);
  return contents;
}

function differenceOf(before: ReadonlySet<string>, after: ReadonlySet<string>): string | null {
  const missing = [...before].find((row) => !after.has(row));
  if (missing !== undefined) return `the row ${missing} changed or disappeared within one snapshot`;
  const added = [...after].find((row) => !before.has(row));
  return added === undefined ? null : `the row ${added} appeared within one snapshot`;
}
