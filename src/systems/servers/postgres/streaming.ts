import { setTimeout as sleep } from 'node:timers/promises';
import { equalReplicas } from '../shared/sql/replicas.ts';
import type { SqlSession } from '../shared/sql/session.ts';
import {
  type Cluster,
  type NodeLocation,
  OPEN_TO_ALL,
  POSTGRES,
  type Procedure,
  type ProcessDeployment,
} from '../toolkit.ts';
import type { ClusterOptions } from './options.ts';
import { tablesOf } from './server.ts';
import { openSession, valueAt } from './session.ts';
import { createTables, dataDirOf, singleDeployment, startNewServer } from './single.ts';

/** The maximum number of polls while waiting for a standby to catch up, and the polling interval in ms. */
const MAX_POLLS = 50;
const POLL_INTERVAL = 200;

/** `pg_basebackup` would wait forever for a primary that has lost power. This limit, in seconds, is below that of a step. */
const BACKUP_TIMEOUT = '25';

/** The primary never changes, so no standby has the only copy of a write. */
const REBUILD_STANDBY: Procedure = {
  about: 'replaces the data directory of a standby with a new base backup',
  needsPeers: true,
  async run(node, { nodes, cluster, stop, erase, step }) {
    const primary = nodes[0]!;
    const standby = node.id === primary.id ? nodes[1]! : node;
    await stop(standby);
    await erase(standby);
    await step('release the slot', () =>
      valueAt(
        primary.address,
        `pg_terminate_backend(active_pid) FROM pg_replication_slots WHERE slot_name = '${slotOf(standby)}'`,
      ),
    );
    const [backup] = await step('take a base backup', () =>
      Promise.allSettled([
        cluster.run(standby.id, ['timeout', '-s', 'KILL', BACKUP_TIMEOUT, ...baseBackup(primary, standby)]),
      ]),
    );
    // A failed backup leaves files behind, so the whole procedure starts again.
    if (backup.status === 'rejected') throw backup.reason;
  },
};

/** Deploys a primary on the first node, and a hot standby on every other node. There is no failover. */
export function streamingDeployment(options: ClusterOptions): ProcessDeployment {
  const settings = { hot_standby_feedback: 'on', wal_retrieve_retry_interval: '1s', ...options.settings };
  const single = singleDeployment({ ...options, settings });
  return {
    ...single,
    requires: [{ ...POSTGRES, beside: [...(POSTGRES.beside ?? []), 'pg_basebackup'] }],
    nodes: { default: 3, min: 2, max: 7 },
    files: () => ({ 'pg_hba.conf': `local all all trust\n${OPEN_TO_ALL}\nhost replication all all trust\n` }),
    bootstrap: (cluster) => bootstrap(cluster, options),
    leads: async ({ number }) => number === 1,
    procedures: { 'rebuild-standby': REBUILD_STANDBY },
    caughtUp: (node, { nodes }) => hasCaughtUp(node, nodes[0]!),
    integrity: { ...single.integrity, replicas: equalReplicas({ open: openCaughtUp, tables: tablesOf }) },
  };
}

async function bootstrap(cluster: Cluster, options: ClusterOptions): Promise<void> {
  const primary = cluster.nodes[0]!;
  const standbys = cluster.nodes.slice(1);
  await startNewServer(cluster, primary, options);
  for (const standby of standbys) {
    await valueAt(primary.address, `pg_create_physical_replication_slot('${slotOf(standby)}', true)`);
    await cluster.run(standby.id, baseBackup(primary, standby));
    await cluster.start(standby.id);
    await cluster.ready(standby.id);
  }
  // Create the tables last: with synchronous replication, the commit needs a running standby.
  await createTables(cluster, primary, options);
  for (const standby of standbys) (await openCaughtUp(standby, cluster.nodes)).close();
}

/** The replication slot, which keeps the WAL that a disconnected standby still needs. */
function slotOf({ number }: NodeLocation): string {
  return `standby${number}`;
}

function baseBackup(primary: NodeLocation, standby: NodeLocation): [string, ...string[]] {
  return [
    'pg_basebackup',
    `--host=${primary.address}`,
    '--username=postgres',
    `--pgdata=${dataDirOf(standby)}`,
    `--slot=${slotOf(standby)}`,
    '--checkpoint=fast',
    '--wal-method=stream',
    '--write-recovery-conf',
  ];
}

/** Opens a session once the node has replayed all WAL that the primary has flushed. */
export async function openCaughtUp(node: NodeLocation, nodes: readonly NodeLocation[]): Promise<SqlSession> {
  const primary = nodes[0]!;
  if (node.id === primary.id) return openSession(node.address);
  for (let poll = 0; poll < MAX_POLLS; poll++)
    if (await hasCaughtUp(node, primary)) return openSession(node.address);
  throw new Error(`${node.id} did not catch up with the primary`);
}

/** Each call reads the flush position again: it may be in the middle of a record, and replay never stops there. */
async function hasCaughtUp(node: NodeLocation, primary: NodeLocation): Promise<boolean> {
  if (node.id === primary.id) return true;
  const flushed = await valueAt(primary.address, 'pg_current_wal_flush_lsn()');
  await sleep(POLL_INTERVAL);
  return (await valueAt(node.address, `pg_last_wal_replay_lsn() >= '${flushed}'::pg_lsn`)) === 'true';
}
