import { join } from 'node:path';
import { ask } from '../shared/http.ts';
import {
  backgroundTraffic,
  type DeployOptions,
  MILLISECOND,
  type Nanos,
  type NodeLocation,
  ownSettings,
  type ProcessDeployment,
  SECOND,
} from '../toolkit.ts';
import { NatsClient } from './client.ts';
import { natsComparison } from './compare/api.ts';
import { CLIENT_PORT, NATS } from './connection.ts';
import { integrityOf, maintenanceOf } from './maintenance.ts';
import type { Settings } from './parameters.ts';
import { QUEUE } from './queue.ts';
import { equalReplicas, hasCaughtUp, MONITOR_PORT } from './replicas.ts';
import { leadsStream, STREAM, startWithStream } from './stream.ts';

const PEER_PORT = 6222;
const STARTS_WITHIN = 60 * SECOND;

/** The highest replication factor that JetStream allows. */
const MAX_REPLICAS = 5;

export function natsDeployment({ workload, parameters }: DeployOptions): ProcessDeployment {
  const isSynced = parameters.sync === 'always';
  const userSettings = ownSettings(parameters);
  if (isSynced) userSettings.unshift(['jetstream.sync_interval', 'always']);
  const queue = workload === 'queue';
  const stream = queue ? QUEUE : STREAM;
  return {
    requires: [
      {
        binary: 'nats-server',
        package: 'nats-server',
        version: ['nats-server', '--version'],
        ...(isSynced && { since: '2.10' }),
      },
    ],
    npm: [NATS],
    nodes: { default: 3, min: 1, max: MAX_REPLICAS },
    // A leader without a majority steps down after ten seconds, and the other servers must then elect a new stream leader.
    defaults: { settle: 30 * SECOND },
    startsWithin: STARTS_WITHIN,
    files: (node, nodes) => ({ 'nats.conf': configuration(node, nodes, userSettings) }),
    processes: ({ home }) => [
      { name: 'nats', command: ['nats-server', '--config', join(home, 'nats.conf')] },
    ],
    bootstrap: (cluster) => startWithStream(cluster, { queue, startsWithin: STARTS_WITHIN }),
    ready: async ({ address }) => (await ask(`http://${address}:${MONITOR_PORT}/varz`)).ok,
    leads: (node) => leadsStream(node, stream),
    maintenance: { ...maintenanceOf(stream), requests: backgroundTraffic(natsComparison(isSynced)) },
    // See "reset disk/state protection" in the release notes of 2.12. Earlier versions can lose writes.
    toleratesWipes: true,
    caughtUp: (node, { nodes }) => hasCaughtUp(node, nodes, stream),
    integrity: { ...integrityOf(stream), 'equal-replicas': equalReplicas(stream, { isQueue: queue }) },
    wallClock: { ask: serverTime, granularity: MILLISECOND },
    newClient: (context) => new NatsClient(context, parameters as Settings),
    // The dumps compare the replicas.
    ...(workload === 'compare' && {
      ...natsComparison(new Map(userSettings).get('jetstream.sync_interval') === 'always'),
      integrity: integrityOf(stream),
    }),
  };
}

/** Reads the server's wall clock. */
async function serverTime({ address }: NodeLocation): Promise<Nanos> {
  const { text } = await ask(`http://${address}:${MONITOR_PORT}/varz`);
  return Date.parse((JSON.parse(text) as { readonly now: string }).now) * 1e6;
}

function configuration(
  node: NodeLocation,
  nodes: readonly NodeLocation[],
  userSettings: readonly [string, string][],
): string {
  const routes = nodes
    .filter(({ id }) => id !== node.id)
    .map(({ address }) => `nats://${address}:${PEER_PORT}`);
  const settings: Record<string, unknown> = {
    server_name: node.id,
    host: node.address,
    port: CLIENT_PORT,
    http: `${node.address}:${MONITOR_PORT}`,
    jetstream: { store_dir: join(node.data, 'nats'), max_mem: 64 << 20, max_file: 256 << 20 },
    ...(routes.length > 0 && { cluster: { name: 'momus', host: node.address, port: PEER_PORT, routes } }),
  };
  // A dotted name is a path: `jetstream.sync_interval` is the setting `sync_interval` in the block `jetstream`.
  for (const [path, text] of userSettings) {
    const names = path.split('.');
    const name = names.pop()!;
    let block = settings;
    for (const outer of names) block = block[outer] = { ...(block[outer] as object) };
    block[name] = /^(\d+|true|false)$/.test(text) ? JSON.parse(text) : text;
  }
  // The NATS configuration format accepts JSON values.
  return Object.entries(settings)
    .map(([name, value]) => `${name}: ${JSON.stringify(value)}\n`)
    .join('');
}
