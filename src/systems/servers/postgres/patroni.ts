import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { CLIENT_PORT } from '../etcd/api.ts';
import { ETCD, etcdProcess } from '../etcd/process.ts';
import { bootstrapWaiter } from '../shared/bootstrap-waiter.ts';
import { ask } from '../shared/http.ts';
import {
  type Cluster,
  MILLISECOND,
  type NodeLocation,
  POSTGRES,
  type ProcessDeployment,
  SECOND,
  startRoles,
} from '../toolkit.ts';
import { initialize, runOffline } from './age.ts';
import { amcheck } from './amcheck.ts';
import { newClient } from './clients.ts';
import { PG } from './connection.ts';
import { maintenanceOf } from './maintenance.ts';
import type { ClusterOptions } from './options.ts';
import { acceptsQueries, schemaFor, serverTime, tablesUsedBy } from './server.ts';
import { valueAt } from './session.ts';
import { dataDirOf } from './single.ts';
import { UPGRADE } from './upgrade.ts';

const REST_PORT = 8008;

/** The TTL of the primary's lease, in seconds. This is the minimum that Patroni accepts. */
const TTL = 20;

/** How long the first election may take, in seconds. */
const ELECTION_TIMEOUT = 90;

const until = bootstrapWaiter({ within: ELECTION_TIMEOUT * SECOND, every: SECOND });

/** Each node runs PostgreSQL under Patroni, and an etcd member. Patroni stores the primary's lease in etcd. */
export function patroniDeployment(options: ClusterOptions, synchronous: boolean): ProcessDeployment {
  return {
    requires: [
      { ...POSTGRES, neededBy: 'patroni' },
      { binary: 'patroni', package: 'patroni', version: ['patroni', '--version'] },
      { binary: '/usr/lib/python3/dist-packages/etcd', neededBy: 'patroni', package: 'python3-etcd' },
      ETCD,
    ],
    npm: [PG],
    nodes: { default: 3, min: 3, max: 7 },
    // A failover is slow: the old primary's lease expires, a standby is promoted, and the old primary is rewound.
    defaults: { timeLimit: 60 * SECOND, settle: 45 * SECOND },
    user: 'nobody',
    startsWithin: ELECTION_TIMEOUT * SECOND,
    // Patroni's fast stop of PostgreSQL has no timeout.
    stopsWithin: 300 * SECOND,
    files: (node, nodes) => ({
      'patroni.yml': stringify(configuration(node, nodes, synchronous, options)),
    }),
    processes: (node, nodes, start) => [
      etcdProcess(node, nodes, start),
      { name: 'patroni', command: ['patroni', join(node.home, 'patroni.yml')] },
    ],
    bootstrap: (cluster) => bootstrap(cluster, options, synchronous),
    mayEnd: [
      {
        says: /No more machines in the cluster/,
        because: 'Patroni ends where it reaches no etcd while it starts',
      },
    ],
    ready: acceptsQueries,
    leads: async ({ address }) => (await ask(`http://${address}:${REST_PORT}/primary`)).ok,
    // The previous release may also have another Patroni or etcd.
    upgrade: { ...UPGRADE, permitsRollback: false },
    wallClock: { ask: serverTime, granularity: MILLISECOND },
    maintenance: maintenanceOf(patroniPrimary, options.workload),
    integrity: { amcheck: amcheck(patroniPrimary, options.workload) },
    newClient: (context) => newClient(context, options, patroniPrimary),
  };
}

/** Like `patroniDeployment`, with etcd on its own nodes. */
export function patroniWithRoles(options: ClusterOptions, synchronous: boolean): ProcessDeployment {
  // Only PostgreSQL reports its time precisely enough.
  const { wallClock: _, ...shared } = patroniDeployment(options, synchronous);
  return {
    ...shared,
    nodes: { default: 5, min: 5, max: 8 },
    roles: {
      etcd: { nodes: 3, tolerates: 'minority', dependency: true },
      // Patroni does not promote a standby that may lack commits, so the loss of the primary can need an operator.
      postgres: { nodes: { min: 2, max: 5 }, clients: true, leader: true },
    },
    files: (node, nodes) => (isEtcd(node) ? {} : shared.files!(node, nodes)),
    processes: (node, nodes, start) =>
      shared
        .processes(node, nodes.filter(isEtcd), start)
        .filter(({ name }) => (name === 'etcd') === isEtcd(node))
        .map((process) => ({ ...process, supervises: !isEtcd(node) })),
    ready: async (node) =>
      isEtcd(node) ? (await ask(`http://${node.address}:${CLIENT_PORT}/health`)).ok : acceptsQueries(node),
  };
}

function isEtcd({ role }: NodeLocation): boolean {
  return role === 'etcd';
}

/** The address of the primary, according to Patroni on this node, or else on the first node that runs Patroni. */
export async function patroniPrimary(node: NodeLocation, nodes: readonly NodeLocation[]): Promise<string> {
  const { address } = [node, ...nodes].find((other) => !isEtcd(other))!;
  const { text } = await ask(`http://${address}:${REST_PORT}/cluster`, {
    signal: AbortSignal.timeout(2_000),
  });
  const { members } = JSON.parse(text) as { members: { role: string; host?: string }[] };
  const leader = members.find(({ role }) => role === 'leader' || role === 'primary' || role === 'master');
  if (leader?.host === undefined) throw new Error('no primary is known');
  return leader.host;
}

/**
 * Builds patroni.yml. `settings` appear in both the cluster-wide and the local section, because Patroni reads some
 * settings only from the cluster-wide section.
 */
function configuration(
  node: NodeLocation,
  nodes: readonly NodeLocation[],
  synchronous: boolean,
  { settings, patroni = {}, age }: ClusterOptions,
): unknown {
  const stores = nodes.some(isEtcd) ? nodes.filter(isEtcd) : nodes;
  // Only the first node has the aged data directory, so no other node may create the cluster.
  const mayCreate = age === undefined || node.id === nodes.find((other) => !isEtcd(other))!.id;
  return {
    scope: 'momus',
    name: node.id,
    restapi: { listen: `${node.address}:${REST_PORT}`, connect_address: `${node.address}:${REST_PORT}` },
    etcd3: { hosts: stores.map(({ address }) => `${address}:${CLIENT_PORT}`) },
    bootstrap: !mayCreate
      ? undefined
      : {
          dcs: {
            ttl: TTL,
            loop_wait: 5,
            retry_timeout: 5,
            maximum_lag_on_failover: 1 << 30,
            synchronous_mode: synchronous,
            ...Object.fromEntries(Object.entries(patroni).map(([name, value]) => [name, parse(value)])),
            postgresql: {
              use_pg_rewind: true,
              parameters: { wal_log_hints: 'on', max_connections: 200, ...settings },
            },
          },
          initdb: [{ encoding: 'UTF8' }, 'data-checksums'],
        },
    postgresql: {
      listen: `${node.address}:5432`,
      connect_address: `${node.address}:5432`,
      data_dir: dataDirOf(node),
      pgpass: join(node.home, 'pgpass'),
      authentication: {
        superuser: { username: 'postgres', password: 'momus' },
        replication: { username: 'replicator', password: 'momus' },
      },
      parameters: {
        unix_socket_directories: node.home,
        shared_buffers: '32MB',
        dynamic_shared_memory_type: 'mmap',
        ...settings,
      },
      pg_hba: ['local all all trust', 'host all all 0.0.0.0/0 trust', 'host replication all 0.0.0.0/0 trust'],
    },
  };
}

/** Starts the nodes, then tries to create the tables on each node in turn until the primary accepts them. Ends when any standby could take over. */
async function bootstrap(cluster: Cluster, options: ClusterOptions, synchronous: boolean): Promise<void> {
  const nodes = cluster.nodes.filter((node) => !isEtcd(node));
  if (options.age !== undefined) {
    const directory = dataDirOf(nodes[0]!);
    await initialize(cluster, nodes[0]!, directory, options.age, ['--data-checksums']);
    // Patroni adopts an existing server as a standby first, and creates no role for it.
    await runOffline(cluster, nodes[0]!, directory, 'CREATE ROLE replicator LOGIN REPLICATION');
  }
  await startRoles(cluster);
  const schema = schemaFor(options);
  const create = nodes.map(({ address }) => `psql -h ${address} -U postgres -c "${schema}"`).join(' || ');
  await cluster.run(nodes[0]!.id, [
    'timeout',
    String(ELECTION_TIMEOUT),
    'sh',
    '-c',
    `until ${create}; do sleep 0.5; done`,
  ]);
  // A standby accepts queries before Patroni has created its replication slot. If it were promoted then, it would lack the tables.
  const [table] = tablesUsedBy(options.workload);
  for (const node of nodes) await until(`replicate to ${node.id}`, () => isReplicating(node, table!));
  // Patroni cannot fail over before it has chosen a synchronous standby.
  if (synchronous) await until('choose a synchronous standby', () => hasSynchronousStandby(nodes));
}

/** Whether a server has a table, and is the primary or streams from it. */
async function isReplicating({ address }: NodeLocation, table: string): Promise<boolean> {
  const streams = "EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming')";
  const condition = `to_regclass('${table}') IS NOT NULL AND (NOT pg_is_in_recovery() OR ${streams})`;
  return (await valueAt(address, condition)) === 'true';
}

async function hasSynchronousStandby(nodes: readonly NodeLocation[]): Promise<boolean> {
  for (const { address } of nodes) if ((await ask(`http://${address}:${REST_PORT}/sync`)).ok) return true;
  return false;
}
