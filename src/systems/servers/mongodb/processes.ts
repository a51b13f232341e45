import { join } from 'node:path';
import type { NodeSite, ServerProcess } from '../toolkit.ts';
import {
  CLIENT_PORT,
  CONFIG_SERVERS,
  hasRouter,
  type ReplicaSet,
  replicaSets,
  seedList,
} from './topology.ts';

/** A setting of mongod: a command-line option if its name begins with `--`, and otherwise a server parameter. */
type Setting = readonly [name: string, value: string];

/** Diagnostic data is sampled every second, which costs more CPU time than an idle server. */
const NO_DIAGNOSTICS: Setting = ['diagnosticDataCollectionEnabled', 'false'];

const DEFAULTS: readonly Setting[] = [
  ['--oplogSize', '64'],
  ['--wiredTigerCacheSizeGB', '0.25'],
  NO_DIAGNOSTICS,
  // The transaction of a client that timed out would keep its locks for a minute.
  ['transactionLifetimeLimitSeconds', '10'],
  // A chunk could not return to its previous shard for a quarter of an hour.
  ['orphanCleanupDelaySecs', '1'],
];

/** The processes of a node. `own` are the user's settings, which every mongod gets. */
export function processesOf(
  topology: string,
  own: readonly Setting[],
  node: NodeSite,
  nodes: readonly NodeSite[],
): ServerProcess[] {
  // mongod rejects an option that is given twice.
  const settings = [...new Map<string, string>([...DEFAULTS, ...own])].flatMap(flagsOf);
  const members = replicaSets(topology).map((set) => member(set, node, settings));
  return hasRouter(topology, node) ? [...members, router(node, nodes)] : members;
}

function member(
  { name, port, role }: ReplicaSet,
  node: NodeSite,
  settings: readonly string[],
): ServerProcess {
  const flags = ['--replSet', name, ...listening(node, port), ...settings];
  if (role === undefined) return { name: 'mongod', command: ['mongod', '--dbpath', node.data, ...flags] };
  const directory = join(node.data, name);
  const mongod = ['mongod', `--${role}`, '--dbpath', directory, ...flags];
  return { name, command: ['sh', '-c', 'mkdir -p "$0" && sync "$0/.." && exec "$@"', directory, ...mongod] };
}

function router(node: NodeSite, nodes: readonly NodeSite[]): ServerProcess {
  const flags = [...listening(node, CLIENT_PORT), ...flagsOf(NO_DIAGNOSTICS)];
  return { name: 'mongos', command: ['mongos', '--configdb', seedList(CONFIG_SERVERS, nodes), ...flags] };
}

/** `--quiet` keeps the connections of readiness probes out of the log. */
function listening({ address }: NodeSite, port: number): string[] {
  return ['--bind_ip', address, '--port', String(port), '--nounixsocket', '--quiet'];
}

function flagsOf([name, value]: Setting): string[] {
  if (!name.startsWith('--')) return ['--setParameter', `${name}=${value}`];
  return [value === '' ? name : `${name}=${value}`];
}
