import {
  type DeployOptions,
  MILLISECOND,
  type NodeLocation,
  ownSettings,
  type ProcessDeployment,
  SECOND,
  type ServerBinary,
} from '../toolkit.ts';
import { bootstrap, isServing, START_TIMEOUT } from './bootstrap.ts';
import { MongoClient } from './client.ts';
import { hello } from './commands.ts';
import { integrityOf } from './integrity.ts';
import { maintenanceOf } from './maintenance.ts';
import type { Settings } from './parameters.ts';
import { processesOf } from './processes.ts';
import { CLIENT_PORT, dataSets, hasRouter, memberOn, replicaSets } from './topology.ts';

const MONGOD: ServerBinary = {
  binary: 'mongod',
  beside: ['mongos'],
  package: 'mongodb',
  source: 'conda-forge',
  version: ['mongod', '--version'],
};

/** Matches the text log of versions up to 4.2, and the JSON log of later versions. */
const ELECTED = /[Ee]lection succeeded, assuming primary role(?: in term |","attr":\{"term":)(?<key>\d+)/;

export function mongodbDeployment({ workload, parameters }: DeployOptions): ProcessDeployment {
  const settings = parameters as Settings;
  const { topology } = settings;
  const userSettings = ownSettings(parameters);
  return {
    requires: [MONGOD],
    // A replica set has at most seven voting members.
    nodes: { default: 3, min: 1, max: 7 },
    // The timeout leaves time to retry a commit after an election.
    defaults: { rate: 20, concurrency: 5, settle: 20 * SECOND, timeout: 10 * SECOND },
    startsWithin: START_TIMEOUT,
    keepsSetUp: true,
    processes: (node, nodes) => processesOf(topology, userSettings, node, nodes),
    bootstrap: (cluster) => bootstrap(cluster, topology, workload),
    ready: (node) => isReady(topology, node),
    leads: (node) => hasPrimary(topology, node),
    wallClock: {
      ask: async (node) => (await hello(memberOn(node, dataSets(topology)[0]!))).localTime.getTime() * 1e6,
      granularity: MILLISECOND,
    },
    maintenance: maintenanceOf(topology),
    integrity: integrityOf(topology),
    // Each shard counts its own terms, and the line does not name its shard. Without a journal, a member may forget its vote.
    assertions:
      topology === 'sharded' || userSettings.some(([name]) => /nojournal|storageEngine/.test(name))
        ? []
        : [{ agree: 'leader of term', pattern: ELECTED, optional: true }],
    newClient: (context) => new MongoClient(context, settings, workload),
  };
}

async function isReady(topology: string, node: NodeLocation): Promise<boolean> {
  // The router is usually the last to come up.
  if (hasRouter(topology, node)) await hello({ address: node.address, port: CLIENT_PORT });
  for (const set of replicaSets(topology)) if (!(await isServing(memberOn(node, set)))) return false;
  return true;
}

/** Whether a node hosts the primary of the replica set, or of any shard. */
async function hasPrimary(topology: string, node: NodeLocation): Promise<boolean> {
  for (const set of dataSets(topology)) if ((await hello(memberOn(node, set))).ismaster) return true;
  return false;
}
