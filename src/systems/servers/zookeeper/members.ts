import type { MemberChanges, MemberStep, NodeSite } from '../toolkit.ts';
import { changingConfiguration, dataOf, fileOf, memberLine, type OwnSettings } from './configuration.ts';
import { ZooKeeperConnection, ZooKeeperError } from './connection.ts';

/** Where ZooKeeper keeps who its members are, a line for each, and the version of that. */
const CONFIGURATION = '/zookeeper/config';

/** Said before anything has changed. */
const REFUSALS: readonly string[] = ['NewConfigNoQuorum', 'ReconfigInProgress'];

/** Changes as with the `reconfig` of ZooKeeper's command line. */
export const zookeeperMembersWith = (own: OwnSettings): MemberChanges => ({
  leave: (node, step) =>
    changed(step, async (connection) => {
      const { members, version } = await configurationAt(connection);
      if (members.some((line) => isOf(node, line)))
        await connection.reconfigure({ leaving: String(node.number) }, version);
    }),
  join: (node, step) =>
    changed(step, async (connection) => {
      const { members, version } = await configurationAt(connection);
      const others = members.filter((line) => !isOf(node, line));
      await beginAnew(node, changingConfiguration(node, [...others, memberLine(node)], own), step);
      if (others.length === members.length)
        await connection.reconfigure({ joining: memberLine(node) }, version);
    }),
});

export function isOf({ number }: NodeSite, line: string): boolean {
  return line.startsWith(`server.${number}=`);
}

async function changed(
  { via, signal }: MemberStep,
  change: (connection: ZooKeeperConnection) => Promise<void>,
): Promise<true | string> {
  const connection = await ZooKeeperConnection.open(via.address, undefined, signal);
  try {
    await change(connection);
    return true;
  } catch (error) {
    if (error instanceof ZooKeeperError && REFUSALS.includes(error.code)) return error.message;
    throw error;
  } finally {
    connection.close();
  }
}

/** The lines of the members, and the version that a change must name, so that one that comes late does nothing. */
export async function configurationAt(
  connection: ZooKeeperConnection,
): Promise<{ readonly members: string[]; readonly version: bigint }> {
  await connection.catchUp();
  const lines = (await connection.getData(CONFIGURATION)).data.split('\n');
  const version = lines.find((line) => line.startsWith('version='))?.slice('version='.length);
  return {
    members: lines.filter((line) => line.startsWith('server.')),
    version: BigInt(`0x${version}`),
  };
}

/** Leaves the node nothing but its configuration. */
async function beginAnew(node: NodeSite, configuration: string, { cluster }: MemberStep): Promise<void> {
  const script = 'rm -rf "$1" "$2"* && printf %s "$3" > "$2" && sync "$2" "$4"';
  const places = [dataOf(node), fileOf(node), configuration, node.data];
  await cluster.run(node.id, ['sh', '-c', script, 'sh', ...places]);
}
