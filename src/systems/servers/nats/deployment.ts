import { join } from 'node:path';
import { ask } from '../shared/http.ts';
import {
  type DeployOptions,
  MILLISECOND,
  type Nanos,
  type NodeSite,
  ownSettings,
  type ProcessDeployment,
  SECOND,
} from '../toolkit.ts';
import { NatsClient } from './client.ts';
import { CLIENT_PORT, NATS } from './connection.ts';
import { integrityOf, maintenanceOf } from './maintenance.ts';
import type { Settings } from './parameters.ts';
import { QUEUE } from './queue.ts';
import { equalReplicas, MONITOR_PORT } from './replicas.ts';
import { leadsStream, makeStream, STREAM } from './stream.ts';

const PEER_PORT = 6222;
const STARTS_WITHIN = 60 * SECOND;

/** The most that JetStream allows. */
const MAX_REPLICAS = 5;

export function natsDeployment({ workload, parameters }: DeployOptions): ProcessDeployment {
  const isSynced = parameters.sync === 'always';
  const own = ownSettings(parameters);
  if (isSynced) own.unshift(['jetstream.sync_interval', 'always']);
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
    nodes: { default: 3, min: 3, max: MAX_REPLICAS },
    // A leader that lost its majority steps down after ten seconds, and then others must still agree on the stream.
    defaults: { settle: 30 * SECOND },
    startsWithin: STARTS_WITHIN,
    files: (node, nodes) => ({ 'nats.conf': configuration(node, nodes, own) }),
    processes: ({ home }) => [
      { name: 'nats', command: ['nats-server', '--config', join(home, 'nats.conf')] },
    ],
    bootstrap: (cluster) => makeStream(cluster, { queue, startsWithin: STARTS_WITHIN }),
    ready: async ({ address }) => (await ask(`http://${address}:${MONITOR_PORT}/varz`)).ok,
    leads: (node) => leadsStream(node, stream),
    maintenance: maintenanceOf(stream),
    // The replicas of a work queue remove acknowledged messages independently.
    integrity: { ...integrityOf(stream), ...(!queue && { 'equal-replicas': equalReplicas(stream) }) },
    wallClock: { ask: serverTime, granularity: MILLISECOND },
    newClient: (context) => new NatsClient(context, parameters as Settings),
  };
}

/** The time as the server sees it. */
async function serverTime({ address }: NodeSite): Promise<Nanos> {
  const { text } = await ask(`http://${address}:${MONITOR_PORT}/varz`);
  return Date.parse((JSON.parse(text) as { readonly now: string }).now) * 1e6;
}

function configuration(node: NodeSite, nodes: readonly NodeSite[], own: readonly [string, string][]): string {
  const routes = nodes
    .filter(({ id }) => id !== node.id)
    .map(({ address }) => `nats://${address}:${PEER_PORT}`);
  const settings: Record<string, unknown> = {
    server_name: node.id,
    host: node.address,
    port: CLIENT_PORT,
    http: `${node.address}:${MONITOR_PORT}`,
    jetstream: { store_dir: join(node.data, 'nats'), max_mem: 64 << 20, max_file: 256 << 20 },
    cluster: { name: 'momus', host: node.address, port: PEER_PORT, routes },
  };
  // `jetstream.sync_interval` is a setting in the block `jetstream`.
  for (const [path, text] of own) {
    const names = path.split('.');
    const name = names.pop()!;
    let block = settings;
    for (const outer of names) block = block[outer] = { ...(block[outer] as object) };
    block[name] = /^(\d+|true|false)$/.test(text) ? JSON.parse(text) : text;
  }
  // Its configuration language takes JSON.
  return Object.entries(settings)
    .map(([name, value]) => `${name}: ${JSON.stringify(value)}\n`)
    .join('');
}
