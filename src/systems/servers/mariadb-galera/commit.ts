/** The wait is a round trip through the group, so the status is newer than the failed commit. */
const CLUSTER_STATUS = `SET STATEMENT wsrep_sync_wait = 1 FOR SELECT variable_value AS status
  FROM information_schema.global_status WHERE variable_name = 'wsrep_cluster_status'`;

/** The number of the server's primary component, which changes whenever a server leaves or joins. */
const VIEW = "SHOW STATUS LIKE 'wsrep_cluster_conf_id'";

/** The latest view that each connection has seen. */
const views = new WeakMap<object, unknown>();

/**
 * Commits a transaction. Galera also reports a deadlock if a transaction is aborted locally and the server loses its group while
 * it replicates the write set (wsrep-lib, `transaction::certify_commit`). The other servers may have received that write set, so a
 * deadlock is a definite failure only on a server that has stayed in the same primary component.
 */
export async function commit(
  connection: object,
  query: (sql: string) => Promise<readonly Readonly<Record<string, unknown>>[]>,
): Promise<void> {
  const readView = async (): Promise<unknown> => (await query(VIEW))[0]?.Value;
  if (!views.has(connection)) views.set(connection, await readView());
  try {
    await query('COMMIT');
  } catch (error) {
    if ((error as { readonly code?: string }).code !== 'ER_LOCK_DEADLOCK') throw error;
    const [row] = await query(CLUSTER_STATUS).catch(() => []);
    const hasStayed = views.get(connection) === (await readView().catch(() => null));
    if (row?.status === 'Primary' && hasStayed) throw error;
    views.delete(connection);
    throw new Error('the server lost its group during the commit');
  }
}
