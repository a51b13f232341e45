import type { MaintenanceOperation } from '../../../core/world/process-deployment.ts';
import { column, runAll, type SqlSession, withSession } from '../shared/sql/session.ts';
import type { PrimaryOf } from './options.ts';
import { tablesOf } from './server.ts';
import { openSession } from './session.ts';

type Statements = (table: string, session: SqlSession) => readonly string[] | Promise<readonly string[]>;

/** The routine operations of the manual's chapter on maintenance. All but `checkpoint` run on the primary. */
export function maintenanceOf(primary: PrimaryOf): Readonly<Record<string, MaintenanceOperation>> {
  const onTable = (about: string, statements: Statements): MaintenanceOperation => ({
    about,
    async run(node, { nodes, random, signal }) {
      const work = async (session: SqlSession): Promise<void> => {
        const table = random.pick(await tablesOf(session));
        await runAll(session, await statements(table, session));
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
    vacuum: onTable('removes the dead rows of a table', (table) => [`VACUUM ${table}`]),
    'vacuum-freeze': onTable('vacuums a table and freezes its rows', (table) => [`VACUUM FREEZE ${table}`]),
    'vacuum-full': onTable('rewrites a table', (table) => [`VACUUM FULL ${table}`]),
    analyze: onTable('updates the statistics of a table', (table) => [`ANALYZE ${table}`]),
    cluster: onTable('rewrites a table in key order', (table) => [`CLUSTER ${table} USING ${table}_pkey`]),
    reindex: onTable('rebuilds the indexes of a table', (table) => [`REINDEX TABLE ${table}`]),
    'reindex-concurrently': onTable(
      'rebuilds indexes without blocking writes (version 12 or newer)',
      (table) => [`REINDEX TABLE CONCURRENTLY ${table}`],
    ),
    'create-index-concurrently': onTable('builds a copy of an index without blocking writes', copyIndex),
  };
}

/** Copies the table's secondary index, or else its primary key. The copy replaces an earlier copy. */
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
