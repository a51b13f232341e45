import { setTimeout as sleep } from 'node:timers/promises';
import { REDIS_PORT, withConnection } from '../shared/redis/connection.ts';
import { type Cluster, type NodeLocation, startRoles } from '../toolkit.ts';

/** How often a step of the setup is checked, and the pause between checks in ms. */
const MAX_POLLS = 120;
const POLL_INTERVAL = 250;

/** Starts the servers and creates the cluster, which assigns slots and one replica to each primary. */
export async function bootstrap(cluster: Cluster): Promise<void> {
  await startRoles(cluster);
  await create(cluster, cluster.nodes, 1);
}

/** Creates a cluster in which the first node of each group is a primary, and the other nodes are its replicas. */
export async function bootstrapShards(cluster: Cluster): Promise<void> {
  const { nodes } = cluster;
  const primaryOf = (node: NodeLocation): NodeLocation => nodes.find(({ group }) => group === node.group)!;
  const replicas = nodes.filter((node) => node !== primaryOf(node));
  await startRoles(cluster);
  await create(cluster, [...new Set(nodes.map(primaryOf))], 0);
  for (const node of replicas) await call(node, 'CLUSTER', 'MEET', primaryOf(node).address, REDIS_PORT);
  for (const node of replicas) {
    const id = await call(primaryOf(node), 'CLUSTER', 'MYID');
    await waitUntil(`${node.id} knows its primary`, async () =>
      (await call(node, 'CLUSTER', 'NODES')).includes(id),
    );
    await call(node, 'CLUSTER', 'REPLICATE', id);
  }
  // A replica can be promoted only if it has synchronized once, and the voters know it as a replica.
  for (const node of nodes)
    await waitUntil(
      `${node.id} has joined the cluster`,
      async () =>
        (await call(node, 'CLUSTER', 'NODES')).match(/\bslave\b/g)?.length === replicas.length &&
        (await call(node, 'CLUSTER', 'INFO')).includes('cluster_state:ok') &&
        !(await call(node, 'INFO', 'replication')).includes('master_link_status:down'),
    );
}

function create(cluster: Cluster, nodes: readonly NodeLocation[], replicas: number): Promise<string> {
  const addresses = nodes.map(({ address }) => `${address}:${REDIS_PORT}`);
  const flags = ['--cluster-replicas', String(replicas), '--cluster-yes'];
  return cluster.run(nodes[0]!.id, ['redis-cli', '--cluster', 'create', ...addresses, ...flags]);
}

function call(node: NodeLocation, command: string, ...args: (string | number)[]): Promise<string> {
  return withConnection(node, REDIS_PORT, async (redis) => String(await redis.call(command, ...args)));
}

async function waitUntil(condition: string, holds: () => Promise<boolean>): Promise<void> {
  for (let polls = 0; !(await holds()); polls++) {
    if (polls === MAX_POLLS) throw new Error(`timed out waiting until ${condition}`);
    await sleep(POLL_INTERVAL);
  }
}
