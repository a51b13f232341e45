import { join } from 'node:path';
import {
  type Cluster,
  initdbFlags,
  MILLISECOND,
  type NodeSite,
  OPEN_TO_ALL,
  POSTGRES,
  type ProcessDeployment,
  postgresFlags,
  SECOND,
} from '../toolkit.ts';
import { amcheck } from './amcheck.ts';
import { newClient } from './clients.ts';
import { PG } from './connection.ts';
import { maintenanceOf } from './maintenance.ts';
import type { ClusterOptions, PrimaryOf } from './options.ts';
import { answers, schemaFor, serverTime } from './server.ts';

export const firstNode: PrimaryOf = async (_node, nodes) => nodes[0]!.address;

/** One PostgreSQL server. */
export function singleDeployment(options: ClusterOptions, legacyClients = false): ProcessDeployment {
  return {
    requires: [POSTGRES],
    npm: [PG],
    nodes: { default: 1, min: 1, max: 1 },
    user: 'nobody',
    startsWithin: 60 * SECOND,
    files: () => ({ 'pg_hba.conf': `local all all trust\n${OPEN_TO_ALL}\n` }),
    processes: (node) => [{ name: 'postgres', command: ['postgres', ...flags(node, options)] }],
    async bootstrap(cluster) {
      await startNewServer(cluster, cluster.nodes[0]!);
      await createTables(cluster, cluster.nodes[0]!, options);
    },
    ready: answers,
    leads: legacyClients ? answers : async () => true,
    wallClock: { ask: serverTime, granularity: MILLISECOND },
    maintenance: maintenanceOf(firstNode, options.workload),
    integrity: { amcheck: amcheck(firstNode, options.workload) },
    newClient: (context) => newClient(context, options, firstNode),
  };
}

export function folderOf({ data }: NodeSite): string {
  return join(data, 'postgres');
}

function flags(node: NodeSite, { settings }: ClusterOptions): string[] {
  return postgresFlags(folderOf(node), node.home, {
    listen_addresses: node.address,
    hba_file: join(node.home, 'pg_hba.conf'),
    max_connections: '200',
    ...settings,
  });
}

/** Creates an empty data directory and starts the server on it. */
export async function startNewServer(cluster: Cluster, node: NodeSite): Promise<void> {
  const folder = folderOf(node);
  const make = ['initdb', ...initdbFlags(folder)] as const;
  await cluster.run(node.id, make, { makes: folder });
  await cluster.start(node.id);
  await cluster.ready(node.id);
}

export async function createTables(cluster: Cluster, node: NodeSite, options: ClusterOptions): Promise<void> {
  await cluster.run(node.id, ['psql', '-h', node.address, '-U', 'postgres', '-c', schemaFor(options)]);
}
