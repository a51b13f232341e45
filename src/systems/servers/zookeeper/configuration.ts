import { join } from 'node:path';
import type { NodeSite } from '../toolkit.ts';
import { CLIENT_PORT, SESSION_TIMEOUT } from './connection.ts';

export const ADMIN_PORT = 8080;

/** The port at which a leader listens for its followers. */
export const QUORUM_PORT = 2888;

/** Entries of zoo.cfg that the user has given. */
export type OwnSettings = Readonly<Record<string, string>>;

export function dataOf({ data }: NodeSite): string {
  return join(data, 'zookeeper');
}

export function fileOf({ home }: NodeSite): string {
  return join(home, 'zoo.cfg');
}

/** How every server knows this one: by its ports for followers, for elections and for clients. */
export function memberLine({ number, address }: NodeSite): string {
  return `server.${number}=${address}:${QUORUM_PORT}:3888:participant;${address}:${CLIENT_PORT}`;
}

/** For an ensemble whose members are fixed. */
export function fixedConfiguration(
  node: NodeSite,
  nodes: readonly NodeSite[],
  own: OwnSettings = {},
): string {
  return textOf({
    ...settingsOf(node),
    ...own,
    ...Object.fromEntries(
      nodes.map(({ number, address }) => [`server.${number}`, `${address}:${QUORUM_PORT}:3888`]),
    ),
  });
}

/** For one whose members change: the server itself keeps these lines up to date. */
export function changingConfiguration(
  node: NodeSite,
  members: readonly string[],
  own: OwnSettings = {},
): string {
  const settings = { ...settingsOf(node), ...own, reconfigEnabled: true, standaloneEnabled: false };
  return `${textOf(settings)}${members.join('\n')}\n`;
}

function settingsOf(node: NodeSite): Readonly<Record<string, unknown>> {
  return {
    tickTime: 1_000,
    initLimit: 10,
    syncLimit: 5,
    maxSessionTimeout: SESSION_TIMEOUT,
    maxClientCnxns: 0,
    dataDir: dataOf(node),
    clientPort: CLIENT_PORT,
    clientPortAddress: node.address,
    'admin.serverAddress': node.address,
    'admin.serverPort': ADMIN_PORT,
    '4lw.commands.whitelist': 'srvr',
  };
}

function textOf(settings: Readonly<Record<string, unknown>>): string {
  return Object.entries(settings)
    .map(([name, value]) => `${name}=${value}\n`)
    .join('');
}
