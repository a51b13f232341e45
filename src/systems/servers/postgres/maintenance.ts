import { column, runAll, type SqlSession, withSession } from '../shared/sql/session.ts';
import type { MaintenanceOperation } from '../toolkit.ts';
import { findCorruption } from './amcheck.ts';
import type { PrimaryOf } from './options.ts';
import { tablesUsedBy } from './server.ts';
import { openSession } from './session.ts';

/** Alternative ways to perform an operation. Each alternative is a list of statements. */
type Alternatives = readonly (readonly string[])[];
type Statements = (table: string, session: SqlSession) => Alternatives | Promise<Alternatives>;

/** Routine maintenance operations from the PostgreSQL manual. All except `checkpoint` run on the primary. */
export function maintenanceOf(
  primary: PrimaryOf,
  workload: string,
  tables: readonly string[] = tablesUsedBy(workload),
): Readonly<Record<string, MaintenanceOperation>> {
  const onTable = (
    about: string,
    statements: Statements,
    { checksIndexes = false } = {},
  ): MaintenanceOperation => ({
    about,
    async run(node, { nodes, random, signal, reportCorruption }) {
      const work = async (session: SqlSession): Promise<void> => {
        const table = random.pick(tables);
        await runAll(session, random.pick(await statements(table, session)));
        const corruption = checksIndexes
          ? await findCorruption(session, [table], { checksRows: false })
          : null;
        if (corruption !== null) reportCorruption(corruption);
      };
      await withSession(openSession(await primary(node, nodes)), work, signal);
    },
  });
  return {
    checkpoint: {
      about: 'forces a checkpoint, or a restartpoint on a standby',
      async run({ address }, { signal }) {
        await withSession(openSession(address), (session) => session.query('CHECKPOINT'), signal);
      },
    },
    vacuum: onTable('removes or freezes the dead rows of a table, or updates its statistics', (table) =>
      ['VACUUM', 'VACUUM FREEZE', 'VACUUM ANALYZE'].map((command) => [`${command} ${table}`]),
    ),
    rewrite: onTable('rewrites a table or its indexes under a lock', (table) => [
      [`VACUUM FULL ${table}`],
      [`CLUSTER ${table} USING ${table}_pkey`],
      [`REINDEX TABLE ${table}`],
    ]),
    'build-index': onTable(
      'builds indexes without blocking writes, and verifies them with amcheck',
      async (table, session) => [
        // This statement needs version 12 or later.
        [`REINDEX TABLE CONCURRENTLY ${table}`],
        await copyIndex(table, session),
      ],
      { checksIndexes: true },
    ),
  };
}

/**
 * Returns statements that build a copy of the table's secondary index, or else of its primary key. They replace any
 * earlier copy.
 */
async function copyIndex(table: string, session: SqlSession): Promise<string[]> {
  const [definition] = await column(
    session,
    `SELECT indexdef FROM pg_indexes WHERE indexname IN ('${table}_indexed', '${table}_pkey') ORDER BY indexname`,
  );
  if (definition === undefined) throw new Error(`${table} has no index`);
  return [
    `DROP INDEX CONCURRENTLY IF EXISTS ${table}_copy`,
    definition.replace(/^CREATE (UNIQUE )?INDEX \S+/, `CREATE INDEX CONCURRENTLY ${table}_copy`),
  ];
}
