import type { ServerClientContext } from '../toolkit.ts';

/** The wait is a round trip through the group, so the status is newer than the failed commit. */
const CLUSTER_STATUS = `SET STATEMENT wsrep_sync_wait = 1 FOR SELECT variable_value AS status
  FROM information_schema.global_status WHERE variable_name = 'wsrep_cluster_status'`;

/**
 * Commits a transaction. Galera also reports a deadlock if a transaction is aborted locally and the server loses its group while
 * it replicates the write set (wsrep-lib, `transaction::certify_commit`). The other servers may have received that write set, so a
 * deadlock is a definite failure only on a server that is still in the primary component.
 */
export async function commit(
  query: (sql: string) => Promise<readonly Readonly<Record<string, unknown>>[]>,
  { trustsDeadlocks }: Pick<ServerClientContext, 'trustsDeadlocks'>,
): Promise<void> {
  try {
    await query('COMMIT');
  } catch (error) {
    if (trustsDeadlocks || (error as { readonly code?: string }).code !== 'ER_LOCK_DEADLOCK') throw error;
    const [row] = await query(CLUSTER_STATUS).catch(() => []);
    throw row?.status === 'Primary' ? error : new Error('the server lost its group during the commit');
  }
}
