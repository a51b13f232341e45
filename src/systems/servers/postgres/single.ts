import { join } from 'node:path';
import { MILLISECOND, SECOND } from '../../../core/world/nanos.ts';
import type { Cluster, NodeSite, ProcessDeployment } from '../../../core/world/process-deployment.ts';
import { initdbFlags, OPEN_TO_ALL, POSTGRES, postgresFlags } from '../../../worlds/servers/postgres.ts';
import { type ClientOptions, PostgresClient } from './client.ts';
import { PG } from './connection.ts';
import { answers, serverTime, TABLES } from './server.ts';

/** One PostgreSQL server. */
export function singleDeployment(options: ClientOptions, legacyClients = false): ProcessDeployment {
  return {
    requires: [POSTGRES],
    npm: [PG],
    nodes: { default: 1, min: 1, max: 1 },
    user: 'nobody',
    startsWithin: 60 * SECOND,
    files: () => ({ 'pg_hba.conf': `local all all trust\n${OPEN_TO_ALL}\n` }),
    processes: (node) => [{ name: 'postgres', command: ['postgres', ...flags(node)] }],
    bootstrap,
    ready: answers,
    leads: legacyClients ? answers : async () => true,
    wallClock: { ask: serverTime, granularity: MILLISECOND },
    newClient: (context) => new PostgresClient(context, options, async ({ address }) => address),
  };
}

function folderOf({ data }: NodeSite): string {
  return join(data, 'postgres');
}

function flags(node: NodeSite): string[] {
  return postgresFlags(folderOf(node), node.home, {
    listen_addresses: node.address,
    hba_file: join(node.home, 'pg_hba.conf'),
    max_connections: '200',
  });
}

async function bootstrap(cluster: Cluster): Promise<void> {
  for (const node of cluster.nodes) {
    const folder = folderOf(node);
    const make = ['initdb', ...initdbFlags(folder)] as const;
    await cluster.run(node.id, make, { makes: folder });
    await cluster.start(node.id);
    await cluster.ready(node.id);
    await cluster.run(node.id, ['psql', '-h', node.address, '-U', 'postgres', '-c', TABLES]);
  }
}
