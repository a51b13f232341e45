import type { MemberChanges, MemberStep, NodeLocation } from '../toolkit.ts';
import {
  configFileOf,
  dataOf,
  dynamicConfiguration,
  memberLine,
  type UserSettings,
} from './configuration.ts';
import { ZooKeeperConnection, ZooKeeperError } from './connection.ts';

/** The znode that holds the ensemble's configuration: one line per member, and a version. */
const CONFIG_PATH = '/zookeeper/config';

/** Errors with which ZooKeeper rejects a reconfiguration before it has any effect. */
const REJECTIONS: readonly string[] = ['NewConfigNoQuorum', 'ReconfigInProgress'];

/** Membership changes, equivalent to the `reconfig` command of ZooKeeper's CLI. */
export const zookeeperMembersWith = (userSettings: UserSettings): MemberChanges => ({
  // Each change names the version of the configuration that it modifies.
  overlapping: true,
  // A single member rejects a node that has not started, because the new configuration would have no quorum.
  minMembers: 2,
  leave: (node, step) =>
    tryChange(step, async (connection) => {
      const { members, version } = await configurationAt(connection);
      if (members.some((line) => isLineOf(node, line)))
        await connection.reconfigure({ leaving: String(node.number) }, version);
    }),
  join: (node, step) =>
    tryChange(step, async (connection) => {
      const { members, version } = await configurationAt(connection);
      const others = members.filter((line) => !isLineOf(node, line));
      await resetNode(node, dynamicConfiguration(node, [...others, memberLine(node)], userSettings), step);
      if (others.length === members.length)
        await connection.reconfigure({ joining: memberLine(node) }, version);
    }),
});

/** Whether a member line describes this node. */
export function isLineOf({ number }: NodeLocation, line: string): boolean {
  return line.startsWith(`server.${number}=`);
}

/** Makes a membership change. Returns true if it succeeded, or ZooKeeper's message if ZooKeeper rejected it. */
async function tryChange(
  { via, signal }: MemberStep,
  change: (connection: ZooKeeperConnection) => Promise<void>,
): Promise<true | string> {
  const connection = await ZooKeeperConnection.open(via.address, undefined, signal);
  try {
    await change(connection);
    return true;
  } catch (error) {
    if (error instanceof ZooKeeperError && REJECTIONS.includes(error.code)) return error.message;
    throw error;
  } finally {
    connection.close();
  }
}

/**
 * Reads the member lines and the configuration version. A change must name that version, so that a delayed change has
 * no effect.
 */
export async function configurationAt(
  connection: ZooKeeperConnection,
): Promise<{ readonly members: string[]; readonly version: bigint }> {
  await connection.catchUp();
  const lines = (await connection.getData(CONFIG_PATH)).data.split('\n');
  const version = lines.find((line) => line.startsWith('version='))?.slice('version='.length);
  return {
    members: lines.filter((line) => line.startsWith('server.')),
    version: BigInt(`0x${version}`),
  };
}

/** Deletes the node's data, and replaces its configuration. */
async function resetNode(node: NodeLocation, configuration: string, { cluster }: MemberStep): Promise<void> {
  const script = 'rm -rf "$1" "$2"* && printf %s "$3" > "$2" && sync "$2" "$4"';
  const args = [dataOf(node), configFileOf(node), configuration, node.data];
  await cluster.run(node.id, ['sh', '-c', script, 'sh', ...args]);
}
