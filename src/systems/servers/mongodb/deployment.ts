import {
  type DeployOptions,
  MILLISECOND,
  type NodeLocation,
  ownSettings,
  type ProcessDeployment,
  SECOND,
  type ServerBinary,
  UsageError,
} from '../toolkit.ts';
import { bootstrap, isServing, START_TIMEOUT } from './bootstrap.ts';
import { MongoClient } from './client.ts';
import { hello } from './commands.ts';
import { hasCaughtUp, integrityOf } from './integrity.ts';
import { maintenanceOf, SHARDING_OPERATIONS } from './maintenance.ts';
import type { Settings } from './parameters.ts';
import { PROCEDURES } from './procedures.ts';
import { processesOf } from './processes.ts';
import {
  CLIENT_PORT,
  dataSets,
  hasRouter,
  memberOn,
  type ReplicaSet,
  ROUTER_COUNT,
  replicaSets,
  SHARDS,
  setsOn,
} from './topology.ts';
import { upgradeOf } from './upgrade.ts';

const MONGOD: ServerBinary = {
  binary: 'mongod',
  beside: ['mongos'],
  package: 'mongodb',
  source: 'conda-forge',
  version: ['mongod', '--version'],
};

/** Matches the text log of versions up to 4.2, and the JSON log of later versions. */
const ELECTED = /[Ee]lection succeeded, assuming primary role(?: in term |","attr":\{"term":)(?<key>\d+)/;

const REPLICA_SET = { nodes: 3, tolerates: 'minority', leader: true } as const;

/** A sharded cluster with one server per node. */
const WITH_ROLES = {
  nodes: { default: 11, min: 11, max: 11 },
  roles: {
    config: { ...REPLICA_SET, maintenance: ['step-down', 'fsync'] },
    shard: {
      ...REPLICA_SET,
      groups: SHARDS.length,
      stores: true,
      maintenance: ['step-down', 'fsync', 'compact'],
    },
    router: {
      nodes: ROUTER_COUNT,
      tolerates: 1,
      clients: true,
      maintenance: ['build-index', ...Object.keys(SHARDING_OPERATIONS)],
    },
  },
} satisfies Partial<ProcessDeployment>;

export function mongodbDeployment({ workload, parameters }: DeployOptions): ProcessDeployment {
  const settings = parameters as Settings;
  const { topology, roles } = settings;
  if (roles && topology !== 'sharded') throw new UsageError('mongodb: roles needs --param topology=sharded');
  // On a node with several members, the shards stand for the node.
  const setsOf = (node: NodeLocation): ReplicaSet[] =>
    setsOn(node, roles ? replicaSets(topology) : dataSets(topology));
  const userSettings = ownSettings(parameters);
  return {
    requires: [MONGOD],
    // A replica set has at most seven voting members.
    nodes: { default: 3, min: 1, max: 7 },
    ...(roles && WITH_ROLES),
    // The timeout leaves time to retry a commit after an election.
    defaults: { rate: 20, concurrency: 5, settle: 20 * SECOND, timeout: 10 * SECOND },
    startsWithin: START_TIMEOUT,
    keepsSetUp: true,
    processes: (node, nodes, { mode }) => processesOf(topology, userSettings, node, nodes, mode),
    bootstrap: (cluster) => bootstrap(cluster, topology, workload),
    ready: (node) => isReady(topology, node),
    leads: (node) => hasPrimary(node, setsOf(node)),
    wallClock: {
      async ask(node) {
        const port = setsOf(node)[0]?.port ?? CLIENT_PORT;
        return (await hello({ address: node.address, port })).localTime.getTime() * 1e6;
      },
      granularity: MILLISECOND,
    },
    maintenance: maintenanceOf(topology),
    upgrade: upgradeOf(settings),
    ...(topology === 'replica-set' && { procedures: PROCEDURES }),
    caughtUp: (node, { nodes }) => hasCaughtUp(topology, node, nodes),
    integrity: integrityOf(topology),
    // Each shard counts its own terms, and the line does not name its shard. Without a journal, a member may forget its vote.
    assertions:
      (topology === 'sharded' && !roles) ||
      userSettings.some(([name]) => /nojournal|storageEngine/.test(name))
        ? []
        : [{ agree: 'leader of term', pattern: ELECTED, optional: true }],
    newClient: (context) => new MongoClient(context, settings, workload),
  };
}

async function isReady(topology: string, node: NodeLocation): Promise<boolean> {
  // The router is usually the last to come up.
  if (hasRouter(topology, node)) await hello({ address: node.address, port: CLIENT_PORT });
  for (const set of setsOn(node, replicaSets(topology)))
    if (!(await isServing(memberOn(node, set)))) return false;
  return true;
}

/** Whether a node hosts the primary of any of these replica sets. */
async function hasPrimary(node: NodeLocation, sets: readonly ReplicaSet[]): Promise<boolean> {
  for (const set of sets) if ((await hello(memberOn(node, set))).ismaster) return true;
  return false;
}
