import { ERRORS } from '../shared/mysql/errors.ts';
import { sessionOn, setIsolation } from '../shared/mysql/session.ts';
import type { SqlDriver } from '../shared/sql/client.ts';
import { MYSQL_DIALECT } from '../shared/sql/dialects.ts';
import { type SqlSession, withSession } from '../shared/sql/session.ts';
import type { NodeLocation } from '../toolkit.ts';
import { commit } from './commit.ts';
import { connect, DATABASE } from './connection.ts';
import type { Settings } from './parameters.ts';

/** Makes each statement wait until its server has applied all transactions of the cluster. */
const SYNC_WAIT = 'SET SESSION wsrep_sync_wait = 15';

/** Opens a session on the node's own server. */
export async function openSession(node: NodeLocation, setup: readonly string[] = []): Promise<SqlSession> {
  return sessionOn(await connect(node, DATABASE), setup);
}

/** Opens a session whose reads are never stale. */
export function openCaughtUp(node: NodeLocation): Promise<SqlSession> {
  return openSession(node, [SYNC_WAIT]);
}

/** A server answers such a session only after it has applied all transactions of the cluster. */
export function hasCaughtUp(node: NodeLocation): Promise<boolean> {
  return withSession(openCaughtUp(node), (session) => session.query('SHOW TABLES').then(() => true));
}

/** The driver for the `sql` workload. Every server accepts reads and writes, so each client connects to its own node. */
export function galeraDriver({ isolation, 'sync-wait': syncWait }: Settings): SqlDriver {
  return {
    dialect: MYSQL_DIALECT,
    errors: ERRORS,
    connect: (node) => openSession(node, [setIsolation(isolation), ...(syncWait ? [SYNC_WAIT] : [])]),
    commit: (session) => commit(session, async (sql) => (await session.query(sql)).rows),
    begin: (access) => (access === 'latest' ? [SYNC_WAIT, 'START TRANSACTION'] : ['START TRANSACTION']),
  };
}
