import { setTimeout as sleep } from 'node:timers/promises';
import { ALL_MONEY, type Cluster, FIRST_ACCOUNT, type Nanos, type NodeSite, SECOND } from '../toolkit.ts';
import type { Document } from './bson.ts';
import { COLLECTIONS, DATABASE } from './collections.ts';
import { hello, onPrimary, onServer, type Run } from './commands.ts';
import type { Endpoint } from './connection.ts';
import { CODES, ignoring } from './errors.ts';
import { readAll, upsert } from './statements.ts';
import {
  entryPoints,
  memberOn,
  membersOf,
  type ReplicaSet,
  replicaSets,
  SHARDS,
  seedList,
} from './topology.ts';

export const STARTS_WITHIN: Nanos = 120 * SECOND;

/** In ms. */
const RETRY_DELAY = 250;

/** Shorter than MongoDB's 10 s and 2 s, so that faults of a few seconds cause elections. */
const ELECTIONS = { electionTimeoutMillis: 2_000, heartbeatIntervalMillis: 500 };

const MAJORITY = { writeConcern: { w: 'majority' } };

/** Whether a server is a primary, a secondary or a mongos. */
export async function isServing(server: Endpoint): Promise<boolean> {
  const { ismaster, secondary } = await hello(server);
  return ismaster || secondary === true;
}

/** Starts the nodes, initiates their replica sets, and creates the collections. */
export async function bootstrap(cluster: Cluster, topology: string, workload: string): Promise<void> {
  const { nodes } = cluster;
  for (const { id } of nodes) await cluster.start(id, { bootstrap: true });
  const sets = replicaSets(topology);
  // The first primaries of the replica sets are then likely to be on different nodes.
  for (const [i, set] of sets.entries())
    await retried(cluster, () => initiate(set, nodes, nodes[i % nodes.length]!));
  for (const member of sets.flatMap((set) => membersOf(set, nodes)))
    await retried(cluster, async () => {
      if (!(await isServing(member)))
        throw new Error(`${member.address}:${member.port} is neither primary nor secondary`);
    });
  await createCollections(cluster, topology, workload);
  for (const { id } of nodes) await cluster.ready(id);
}

/** Creates the collections in a running cluster, with the initial documents of the workload. */
export async function createCollections(cluster: Cluster, topology: string, workload: string): Promise<void> {
  const { nodes } = cluster;
  const servers = entryPoints(topology, nodes);
  await retried(cluster, () =>
    onPrimary(servers, (run) => (topology === 'sharded' ? createSharded(run, nodes) : createUnsharded(run))),
  );
  if (workload === 'bank') {
    const deposit = { ...upsert(FIRST_ACCOUNT, { $set: { value: ALL_MONEY } }), ...MAJORITY };
    await retried(cluster, () => onPrimary(servers, (run) => run(DATABASE, deposit)));
  }
  // Each mongos learns the current cluster time, so that its first snapshot includes the setup.
  if (topology === 'sharded')
    for (const router of servers) await retried(cluster, () => onServer(router, (run) => readAll(run)));
}

async function initiate(set: ReplicaSet, nodes: readonly NodeSite[], via: NodeSite): Promise<void> {
  const members = membersOf(set, nodes);
  for (const member of members) await hello(member);
  const configuration: Document = {
    _id: set.name,
    configsvr: set.role === 'configsvr' ? true : undefined,
    members: members.map(({ address, port }, _id) => ({ _id, host: `${address}:${port}` })),
    settings: ELECTIONS,
  };
  await onServer(memberOn(via, set), (run) => run('admin', { replSetInitiate: configuration })).catch(
    ignoring(CODES.AlreadyInitialized),
  );
}

async function createUnsharded(run: Run): Promise<void> {
  for (const create of COLLECTIONS)
    await run(DATABASE, { create, ...MAJORITY }).catch(ignoring(CODES.NamespaceExists));
}

async function createSharded(run: Run, nodes: readonly NodeSite[]): Promise<void> {
  // The maintenance nemesis moves chunks. The balancer would mostly move those of MongoDB's own session collection.
  await run('admin', { balancerStop: 1 });
  for (const shard of SHARDS) await run('admin', { addShard: seedList(shard, nodes), name: shard.name });
  await run('admin', { enableSharding: DATABASE });
  // With a hashed key, an empty collection starts with chunks on every shard.
  for (const collection of COLLECTIONS)
    await run('admin', { shardCollection: `${DATABASE}.${collection}`, key: { _id: 'hashed' } });
}

/** Repeats an idempotent step until it succeeds, a server exits, or `STARTS_WITHIN` is over. */
async function retried(cluster: Cluster, step: () => Promise<unknown>): Promise<void> {
  const deadline = performance.now() + STARTS_WITHIN / 1e6;
  for (;;) {
    try {
      await step();
      return;
    } catch (error) {
      const hasExited = cluster.nodes.some(({ id }) => !cluster.running(id));
      if (hasExited || performance.now() > deadline) throw error;
    }
    await sleep(RETRY_DELAY);
  }
}
