import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { checkTables, longTransactionsOf, maintenanceOf } from '../shared/mysql/administration.ts';
import { tablesOf } from '../shared/mysql/session.ts';
import { SqlClient } from '../shared/sql/client.ts';
import { withLongTransactions } from '../shared/sql/long-transactions.ts';
import { equalReplicas } from '../shared/sql/replicas.ts';
import { ALL_TABLES, SQL_SCHEMA } from '../shared/sql/schema.ts';
import {
  type Cluster,
  type DeployOptions,
  MILLISECOND,
  type Nanos,
  type NodeSite,
  ownSettings,
  type PermittedEnd,
  type ProcessDeployment,
  SECOND,
  type StartOptions,
} from '../toolkit.ts';
import { GaleraClient } from './client.ts';
import { CLIENT_PORT, connect, DATABASE, MARIADB } from './connection.ts';
import { TABLES } from './operations.ts';
import type { Settings } from './parameters.ts';
import { galeraDriver, openCaughtUp, openSession } from './sql.ts';

const GALERA = '/usr/lib/galera';

const WITHOUT_PRIMARY_COMPONENT: PermittedEnd = {
  says: /Failed to open backend connection: -110/,
  because: 'a Galera node exits if it reaches no primary component while it starts',
};

/** How long servers get to form a primary component after the faults, and the time between two polls, ms. */
const PATIENCE = 20_000;
const POLL_EVERY = 500;

export function galeraDeployment({ workload, parameters, legacyClients }: DeployOptions): ProcessDeployment {
  const settings = parameters as Settings;
  const ownFlags = ownSettings(parameters).map(([name, value]) => `--${name}=${value}`);
  const deployment: ProcessDeployment = {
    requires: [
      {
        binary: 'mariadbd',
        beside: ['../bin/mariadb-install-db', '../bin/wsrep_sst_rsync'],
        package: 'mariadb-server',
        version: ['mariadbd', '--version'],
      },
      { binary: GALERA, package: 'galera-4' },
      { binary: 'rsync', package: 'rsync', version: ['rsync', '--version'] },
    ],
    npm: [MARIADB],
    nodes: { default: 3, min: 3, max: 7 },
    // A server is suspected after 5 s, and a returning server needs time to catch up.
    defaults: { settle: 30 * SECOND },
    user: 'nobody',
    startsWithin: 120 * SECOND,
    processes: (node, nodes, start) => [
      { name: 'mariadb', command: ['mariadbd', ...flags(node, nodes, start), ...ownFlags] },
    ],
    bootstrap: (cluster) => bootstrap(cluster, workload === 'sql' ? SQL_SCHEMA : TABLES, legacyClients),
    async recover(cluster) {
      if (!legacyClients) await stopIfStuck(cluster);
      await recover(cluster, ownFlags);
    },
    ...(!legacyClients && { mayEnd: [WITHOUT_PRIMARY_COMPONENT] }),
    ready: isPrepared,
    wallClock: { ask: serverTime, granularity: MILLISECOND },
    maintenance: maintenanceOf(openSession),
    integrity: {
      'check-table': checkTables(
        openSession,
        workload === 'sql' ? ALL_TABLES : ['lists', 'registers', 'elements'],
      ),
      replicas: equalReplicas({ open: openCaughtUp, tables: tablesOf }),
    },
    newClient: (context) =>
      workload === 'sql'
        ? new SqlClient(context, galeraDriver(settings))
        : new GaleraClient(context, { settings, workload }),
  };
  return withLongTransactions(deployment, parameters, longTransactionsOf(openSession));
}

function folderOf({ data }: NodeSite): string {
  return join(data, 'mariadb');
}

function flags(node: NodeSite, nodes: readonly NodeSite[], { bootstrap }: StartOptions): string[] {
  const settings = {
    datadir: folderOf(node),
    socket: join(node.home, 'mariadb.sock'),
    'pid-file': join(node.home, 'mariadb.pid'),
    'bind-address': node.address,
    port: CLIENT_PORT,
    'binlog-format': 'ROW',
    'innodb-autoinc-lock-mode': 2,
    'innodb-flush-log-at-trx-commit': 1,
    // A few megabytes are enough for tests, and let many servers fit on one machine.
    'innodb-buffer-pool-size': '16M',
    'performance-schema': 'OFF',
    'skip-name-resolve': 'ON',
    'wsrep-on': 'ON',
    'wsrep-provider': join(GALERA, 'libgalera_smm.so'),
    'wsrep-provider-options': 'gcache.size=16M',
    'wsrep-cluster-name': 'momus',
    'wsrep-cluster-address': `gcomm://${nodes.map(({ address }) => address).join(',')}`,
    'wsrep-node-name': node.id,
    'wsrep-node-address': node.address,
    'wsrep-sst-method': 'rsync',
    tmpdir: node.home,
  };
  return [
    '--no-defaults',
    ...Object.entries(settings).map(([name, value]) => `--${name}=${value}`),
    ...(bootstrap ? ['--wsrep-new-cluster'] : []),
  ];
}

/** The first node creates the cluster; the others join it and receive a state transfer. */
async function bootstrap(cluster: Cluster, schema: readonly string[], isLegacy = false): Promise<void> {
  const [first, ...others] = cluster.nodes;
  await Promise.all(
    cluster.nodes.map((node) =>
      node === first || isLegacy
        ? makeDatabase(cluster, node)
        : cluster.run(node.id, ['mkdir', folderOf(node)]),
    ),
  );
  await cluster.start(first!.id, { bootstrap: true });
  await cluster.ready(first!.id);
  const connection = await connect(first!);
  try {
    await connection.query(`CREATE DATABASE ${DATABASE}`);
    await connection.query(`USE ${DATABASE}`);
    for (const statement of schema) await connection.query(statement);
  } finally {
    await connection.end();
  }
  for (const node of others) {
    await cluster.start(node.id);
    await cluster.ready(node.id);
    await syncAll(cluster, node, isLegacy);
  }
}

/**
 * Syncs the files that a joining server received by rsync, which doesn't sync them. A real kernel would write them back
 * within half a minute, but a node's disk never does so by itself, so a much later power loss would destroy them.
 */
async function syncAll(cluster: Cluster, node: NodeSite, onlyFiles: boolean): Promise<void> {
  const which = onlyFiles ? `${folderOf(node)} -type f` : node.data;
  // Some files are deleted before `sync` reaches them.
  await cluster.run(node.id, ['sh', '-c', `find ${which} -exec sync {} + || true`]);
}

async function makeDatabase(cluster: Cluster, node: NodeSite): Promise<void> {
  const folder = folderOf(node);
  const install = ['--auth-root-authentication-method=normal', '--skip-test-db'];
  const where = ['--no-defaults', `--datadir=${folder}`];
  await cluster.run(node.id, ['mariadb-install-db', ...where, ...install], { makes: folder });
  // In this mode each line is a statement.
  const input = `FLUSH PRIVILEGES;\nCREATE USER momus@'%' IDENTIFIED BY 'momus';\nGRANT ALL ON *.* TO momus@'%';\n`;
  await cluster.run(node.id, ['mariadbd', ...where, '--bootstrap'], { input });
}

/**
 * After crashes of a majority, the servers may wait for a primary component forever. As the manual advises, they are then stopped, and
 * bootstrapped again. After other faults they must recover by themselves.
 */
async function stopIfStuck(cluster: Cluster): Promise<void> {
  const { nodes } = cluster;
  const crashed = nodes.filter(({ id }) => (cluster.killsOf?.(id) ?? 0) > 0);
  if (2 * crashed.length <= nodes.length || !nodes.some(({ id }) => cluster.running(id))) return;
  await Promise.all(nodes.map(({ id }) => cluster.start(id)));
  let hasPrimary = false;
  // A server may never respond, so the polls are not awaited.
  const poll = async (node: NodeSite): Promise<void> => {
    if (await isPrepared(node).catch(() => false)) hasPrimary = true;
  };
  for (let waited = 0; waited < PATIENCE && !hasPrimary; waited += POLL_EVERY) {
    for (const node of nodes) void poll(node);
    await sleep(POLL_EVERY);
  }
  if (!hasPrimary) await Promise.all(nodes.map(({ id }) => cluster.stop(id)));
}

/** Restarts the servers that are down. If all are down, the most advanced one bootstraps a new cluster. */
async function recover(cluster: Cluster, ownFlags: readonly string[]): Promise<void> {
  const dead = cluster.nodes.filter(({ id }) => !cluster.running(id));
  if (dead.length === cluster.nodes.length) {
    const known = await Promise.all(
      dead.map(async (node) => [await lastKnown(cluster, node, ownFlags), node] as const),
    );
    const [, newest] = known.reduce((best, one) => (one[0] > best[0] ? one : best));
    await cluster.run(newest.id, [
      'sed',
      '-i',
      's/safe_to_bootstrap: 0/safe_to_bootstrap: 1/',
      join(folderOf(newest), 'grastate.dat'),
    ]);
    await cluster.start(newest.id, { bootstrap: true });
    await cluster.ready(newest.id);
  }
  // Start them together: after a full outage, each server of the last primary component waits for all others (pc.recovery).
  await Promise.all(dead.map(({ id }) => cluster.start(id)));
  await Promise.all(dead.map(({ id }) => cluster.ready(id)));
}

/** The sequence number of the last transaction on a stopped server's disk, or -1 if it can't be determined. */
async function lastKnown(cluster: Cluster, node: NodeSite, ownFlags: readonly string[]): Promise<number> {
  const quoted = ownFlags.map((flag) => `'${flag.replaceAll("'", "'\\''")}'`);
  const all = [...flags(node, cluster.nodes, { bootstrap: false }), ...quoted];
  const printed = await cluster.run(node.id, [
    'sh',
    '-c',
    `mariadbd ${all.join(' ')} --wsrep-recover 2>&1 || true`,
  ]);
  return Number(/Recovered position: [\w-]+:(-?\d+)/.exec(printed)?.[1] ?? -1);
}

/** The time as the server sees it. */
async function serverTime(node: NodeSite): Promise<Nanos> {
  const connection = await connect(node);
  try {
    const rows = await connection.query<{ micros: number }[]>(
      'SELECT CAST(UNIX_TIMESTAMP(SYSDATE(6)) * 1000000 AS INTEGER) AS micros',
    );
    return Number(rows[0]!.micros) * 1e3;
  } finally {
    await connection.end();
  }
}

/** Whether the server is in the primary component and ready for queries. */
async function isPrepared(node: NodeSite): Promise<boolean> {
  const connection = await connect(node);
  try {
    const rows = await connection.query<{ Value: string }[]>("SHOW STATUS LIKE 'wsrep_ready'");
    return rows[0]?.Value === 'ON';
  } finally {
    await connection.end();
  }
}
