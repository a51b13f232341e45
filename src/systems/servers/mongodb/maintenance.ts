import type { MaintenanceOperation, RandomStream } from '../toolkit.ts';
import type { Document } from './bson.ts';
import { COLLECTIONS, DATABASE } from './collections.ts';
import { find, onPrimary, onServer, type Run } from './commands.ts';
import { CODES, ignoring } from './errors.ts';
import { dataSets, entryPoints, memberOn, membersOf, replicaSets, SHARDS, setsOn } from './topology.ts';

type MaintenanceOperations = Readonly<Record<string, MaintenanceOperation>>;

const INDEX = { name: 'by-value', key: { value: 1 } };

/** Administrative commands that MongoDB's manual allows on a live cluster. */
export function maintenanceOf(topology: string): MaintenanceOperations {
  return { ...replicaSetOperations(topology), ...(topology === 'sharded' ? SHARDING_OPERATIONS : {}) };
}

function replicaSetOperations(topology: string): MaintenanceOperations {
  return {
    'step-down': {
      about: 'makes the primary of a replica set step down',
      needsPeers: true,
      async run(node, { nodes, random, signal }) {
        const members = membersOf(random.pick(setsOn(node, replicaSets(topology))), nodes, node);
        const command = { replSetStepDown: 3, secondaryCatchUpPeriodSecs: 2 };
        await onPrimary(members, (run) => run('admin', command), signal);
      },
    },
    compact: {
      about: 'compacts a collection on one member',
      async run(node, { random, signal }) {
        const member = memberOn(node, random.pick(setsOn(node, dataSets(topology))));
        const command = { compact: random.pick(COLLECTIONS), force: true };
        await onServer(member, (run) => run(DATABASE, command), signal);
      },
    },
    fsync: {
      about: 'makes one member write a checkpoint',
      async run(node, { random, signal }) {
        const member = memberOn(node, random.pick(setsOn(node, replicaSets(topology))));
        await onServer(member, (run) => run('admin', { fsync: 1 }), signal);
      },
    },
    'build-index': {
      about: 'drops a secondary index and builds it again',
      async run(node, { nodes, random, signal }) {
        const collection = random.pick(COLLECTIONS);
        await onPrimary(entryPoints(topology, nodes, node), (run) => rebuildIndex(run, collection), signal);
      },
    },
  };
}

export const SHARDING_OPERATIONS: MaintenanceOperations = {
  'split-chunk': onRouter('splits a chunk at a random hash', (run, namespace, random) => {
    const hash = BigInt.asIntN(64, BigInt(random.uint32()) << 32n);
    return run('admin', { split: namespace, middle: { _id: hash } });
  }),
  'move-chunk': onRouter('migrates a chunk to the other shard', async (run, namespace, random) => {
    const { min, max, shard } = random.pick(await chunksOf(run, namespace));
    const { name } = random.pick(SHARDS.filter((other) => other.name !== shard));
    return run('admin', { moveChunk: namespace, bounds: [min, max], to: name });
  }),
  'merge-chunks': onRouter(
    'merges two adjacent chunks of a shard, if any',
    async (run, namespace, random) => {
      const chunks = await chunksOf(run, namespace);
      const ranges = chunks.flatMap(({ min, shard }, i) => {
        const next = chunks[i + 1];
        return next !== undefined && next.shard === shard ? [[min, next.max]] : [];
      });
      if (ranges.length > 0) await run('admin', { mergeChunks: namespace, bounds: random.pick(ranges) });
    },
  ),
  'flush-router': onRouter("clears a router's cached routing table", (run) =>
    run('admin', { flushRouterConfig: 1 }),
  ),
};

/** Defines an operation that is sent to a mongos, for a random collection. */
function onRouter(
  about: string,
  action: (run: Run, namespace: string, random: RandomStream) => Promise<unknown>,
): MaintenanceOperation {
  return {
    about,
    async run(node, { nodes, random, signal }) {
      const namespace = `${DATABASE}.${random.pick(COLLECTIONS)}`;
      await onPrimary(entryPoints('sharded', nodes, node), (run) => action(run, namespace, random), signal);
    },
  };
}

async function rebuildIndex(run: Run, collection: string): Promise<void> {
  await run(DATABASE, { dropIndexes: collection, index: INDEX.name }).catch(ignoring(CODES.IndexNotFound));
  await run(DATABASE, { createIndexes: collection, indexes: [INDEX] });
}

/**
 * The chunks of a collection, in order. A chunk refers to its collection by namespace before version 5.0, and by UUID
 * from 5.0 on.
 */
async function chunksOf(run: Run, namespace: string): Promise<Document[]> {
  const [collection] = await find(run, 'config', 'collections', { filter: { _id: namespace } });
  if (collection === undefined) throw new Error(`${namespace} is not sharded`);
  const filter = { $or: [{ ns: namespace }, { uuid: collection.uuid }] };
  return find(run, 'config', 'chunks', { filter, sort: { min: 1 } });
}
