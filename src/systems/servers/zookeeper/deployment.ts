import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { SECOND } from '../../../core/world/nanos.ts';
import type { NodeSite, ProcessDeployment } from '../../../core/world/process-deployment.ts';
import type { DeployOptions } from '../../../core/world/system.ts';
import { httpDate } from '../shared/http.ts';
import { ZooKeeperClient } from './client.ts';
import {
  ADMIN_PORT,
  changingConfiguration,
  dataOf,
  fileOf,
  fixedConfiguration,
  memberLine,
} from './configuration.ts';
import { CLIENT_PORT } from './connection.ts';
import { zookeeperMembers } from './members.ts';
import type { Settings } from './parameters.ts';

/**
 * Sets `$jars`. Debian puts ZooKeeper and all that it needs among other things; of the loggers there the first counts, and others are mute. Elsewhere all
 * lies beside the folder of its programs, which is then the first on the PATH.
 */
const FIND_JARS = `case $PATH in
*:/usr/share/zookeeper/bin) jars='/usr/share/java/slf4j-simple.jar:/usr/share/java/*' ;;
*) jars="\${PATH%%:*}/../conf:\${PATH%%:*}/../lib/*" ;;
esac`;

const LOG = {
  showDateTime: 'true',
  dateTimeFormat: 'yyyy-MM-dd HH:mm:ss.SSS',
  showShortLogName: 'true',
};

export function zookeeperDeployment({ parameters, changesMembers }: DeployOptions): ProcessDeployment {
  const settings = parameters as Settings;
  return {
    requires: [
      { binary: 'zkServer.sh', beside: ['zkCli.sh'], package: 'zookeeper' },
      { binary: 'java', package: 'default-jre-headless', version: ['java', '-version'] },
    ],
    nodes: { default: 3, min: 3, max: 9 },
    // A server that was cut off notices it after five ticks, and then joins again.
    defaults: { settle: 15 * SECOND },
    startsWithin: 60 * SECOND,
    files: (node, nodes) => ({
      'zoo.cfg': changesMembers
        ? changingConfiguration(node, nodes.map(memberLine))
        : fixedConfiguration(node, nodes),
    }),
    processes: (node) => [
      {
        name: 'zookeeper',
        command: [
          'sh',
          '-c',
          `${FIND_JARS}\n${writeNumber(node)} && exec ${server(node, settings, changesMembers)}`,
        ],
      },
    ],
    members: zookeeperMembers,
    ready: async (node) => (await modeOf(node)) !== null,
    leads: async (node) => (await modeOf(node)) === 'leader',
    wallClock: httpDate(({ address }) => `http://${address}:${ADMIN_PORT}/commands/ruok`),
    newClient: (context) => new ZooKeeperClient(context, settings),
  };
}

function writeNumber(node: NodeSite): string {
  return `mkdir -p ${dataOf(node)} && echo ${node.number} > ${dataOf(node)}/myid`;
}

function server(node: NodeSite, settings: Settings, changesMembers = false): string {
  const options = Object.entries(LOG).map(([name, value]) => `'-Dorg.slf4j.simpleLogger.${name}=${value}'`);
  if (!settings['force-sync']) options.push('-Dzookeeper.forceSync=no');
  // Else only a user with a password may change members.
  if (changesMembers) options.push('-Dzookeeper.skipACL=yes');
  return `java -Xmx192m -XX:+UseSerialGC -XX:-UsePerfData ${options.join(' ')} -cp "$jars" org.apache.zookeeper.server.quorum.QuorumPeerMain ${fileOf(node)}`;
}

/** The role of the server in its ensemble; null while it serves nobody. */
async function modeOf({ address }: NodeSite): Promise<string | null> {
  const socket = connect({ host: address, port: CLIENT_PORT });
  socket.end('srvr');
  return /^Mode: (\w+)/m.exec(await text(socket))?.[1] ?? null;
}
