import { SqlClient, type SqlDriver } from '../shared/sql/client.ts';
import { POSTGRES_DIALECT } from '../shared/sql/dialects.ts';
import type { SqlSession } from '../shared/sql/session.ts';
import type { Client, ServerClientContext } from '../toolkit.ts';
import { PostgresClient } from './client.ts';
import { ERRORS } from './errors.ts';
import type { ClusterOptions, PrimaryOf } from './options.ts';
import { openSession } from './session.ts';

/**
 * Disables sequential scans, because the tables are so small that the planner would ignore their indexes. Also disables
 * JIT, which the high cost of a disabled scan would trigger. Older versions have no `jit` setting, hence the query on
 * `pg_settings`.
 */
const PREFER_INDEXES =
  "SELECT set_config(name, 'off', false) FROM pg_settings WHERE name IN ('enable_seqscan', 'jit')";

/** Creates the client for the workload. */
export function newClient(context: ServerClientContext, options: ClusterOptions, primary: PrimaryOf): Client {
  return options.workload === 'sql'
    ? new SqlClient(context, sqlDriver(context, options, primary))
    : new PostgresClient(context, options, (node) => primary(node, context.nodes));
}

function sqlDriver({ nodes }: ServerClientContext, options: ClusterOptions, primary: PrimaryOf): SqlDriver {
  const level = options.isolation.replace('-', ' ').toUpperCase();
  // A standby does not support SERIALIZABLE.
  const standbyLevel = options.isolation === 'serializable' ? 'REPEATABLE READ' : level;
  const open = async (address: string): Promise<SqlSession> => {
    const session = await openSession(
      address,
      nodes.find((node) => node.address === address)?.id,
      options.login,
    );
    try {
      await session.query(PREFER_INDEXES);
      return session;
    } catch (error) {
      session.close();
      throw error;
    }
  };
  return {
    dialect: POSTGRES_DIALECT,
    errors: ERRORS,
    connect: async (node) => open(await primary(node, nodes)),
    connectToReplica: options.readsStandbys ? ({ address }) => open(address) : undefined,
    begin(access) {
      if (access === 'replica') return [`BEGIN ISOLATION LEVEL ${standbyLevel} READ ONLY`];
      // With failover, reads use READ WRITE too, so that they fail on a server that has become a standby.
      const mode = access === 'read' && !options.failsOver ? 'READ ONLY' : 'READ WRITE';
      return [`BEGIN ISOLATION LEVEL ${level} ${mode}`];
    },
  };
}
