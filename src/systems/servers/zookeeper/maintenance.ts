import type { MaintenanceOperation } from '../toolkit.ts';
import { QUORUM_PORT } from './configuration.ts';
import { ZooKeeperConnection } from './connection.ts';
import { configurationAt, isLineOf } from './members.ts';

const OTHER_QUORUM_PORT = QUORUM_PORT + 1;

/** Operations that use dynamic reconfiguration, which must be enabled on the servers. */
export const MAINTENANCE: Readonly<Record<string, MaintenanceOperation>> = {
  reconfig: {
    about: 'moves the quorum port of a server, which makes a leader hand over its role',
    async run(node, { signal }) {
      const connection = await ZooKeeperConnection.open(node.address, undefined, signal);
      try {
        const { members, version } = await configurationAt(connection);
        const line = members.find((member) => isLineOf(node, member));
        if (line === undefined) throw new Error(`${node.id} is not a member`);
        await connection.reconfigure({ joining: withOtherQuorumPort(line) }, version);
      } finally {
        connection.close();
      }
    },
  },
};

/** Toggles the quorum port in a member line: `server.1=10.0.0.1:2888:3888:participant;...` gets port 2889, and vice versa. */
export function withOtherQuorumPort(line: string): string {
  return line.replace(/(?<=^[^:]*:)\d+/, (port) =>
    String(Number(port) === QUORUM_PORT ? OTHER_QUORUM_PORT : QUORUM_PORT),
  );
}
