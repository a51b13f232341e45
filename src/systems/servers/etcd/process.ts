import { join } from 'node:path';
import type { NodeSite, ServerBinary, ServerProcess, StartOptions } from '../toolkit.ts';
import { CLIENT_PORT } from './api.ts';

export const ETCD: ServerBinary = {
  binary: 'etcd',
  package: 'etcd-server',
  version: ['etcd', '--version'],
};

const PEER_PORT = 2380;

export function peerUrlOf({ address }: NodeSite): string {
  return `http://${address}:${PEER_PORT}`;
}

export function dataOf({ data }: NodeSite): string {
  return join(data, 'etcd');
}

function variableFor(setting: string): string {
  return setting.startsWith('ETCD_') ? setting : `ETCD_${setting.toUpperCase().replaceAll('-', '_')}`;
}

/** A node's etcd process, in a cluster of these members. Stored membership takes precedence over this list. */
export function etcdProcess(
  node: NodeSite,
  members: readonly NodeSite[],
  { bootstrap }: StartOptions,
  own: readonly (readonly [name: string, value: string])[] = [],
): ServerProcess {
  const clientUrl = `http://${node.address}:${CLIENT_PORT}`;
  const flags = {
    name: node.id,
    'data-dir': dataOf(node),
    'listen-peer-urls': peerUrlOf(node),
    'initial-advertise-peer-urls': peerUrlOf(node),
    'listen-client-urls': clientUrl,
    'advertise-client-urls': clientUrl,
    'initial-cluster': members.map((one) => `${one.id}=${peerUrlOf(one)}`).join(','),
    'initial-cluster-state': bootstrap ? 'new' : 'existing',
  };
  // etcd rejects an unknown flag, but ignores an unknown variable.
  // It also rejects a variable beside the flag that it stands for, so the later of the two wins.
  const distinct = [...new Map(own.map((one) => [variableFor(one[0]), one])).values()];
  const variables = distinct.filter(([name]) => name.startsWith('ETCD_'));
  const given = distinct.filter((one) => !variables.includes(one));
  return {
    name: 'etcd',
    command: [
      'etcd',
      ...Object.entries(flags).flatMap(([name, value]) => [`--${name}`, value]),
      ...given.map(([name, value]) => `--${name}=${value}`),
    ],
    ...(variables.length > 0 && { env: Object.fromEntries(variables) }),
  };
}
