import { httpDate } from '../shared/http.ts';
import {
  type DeployOptions,
  type NodeSite,
  ownSettings,
  type ProcessDeployment,
  SECOND,
} from '../toolkit.ts';
import { ZooKeeperClient } from './client.ts';
import {
  ADMIN_PORT,
  changingConfiguration,
  dataOf,
  fileOf,
  fixedConfiguration,
  memberLine,
} from './configuration.ts';
import { INTEGRITY } from './integrity.ts';
import { MAINTENANCE } from './maintenance.ts';
import { zookeeperMembersWith } from './members.ts';
import type { Settings } from './parameters.ts';
import { statusOf } from './status.ts';

/**
 * Sets `$jars`. Debian puts ZooKeeper and all that it needs among other things; of the loggers there the first counts, and others are mute. Elsewhere all
 * lies beside the folder of its programs, which is then the first on the PATH.
 */
const FIND_JARS = `case $PATH in
*:/usr/share/zookeeper/bin) jars='/usr/share/java/slf4j-simple.jar:/usr/share/java/*' ;;
*) jars="\${PATH%%:*}/../conf:\${PATH%%:*}/../lib/*" ;;
esac`;

/**
 * Sets `$jars` for a selected version. An unpacked Debian package takes its libraries from the machine. Its other jars
 * must stay out, since their manifests refer to the machine's ZooKeeper.
 */
const FIND_INSTALLED_JARS = `first=\${PATH%%:*}
case $first in
*/usr/share/zookeeper/bin) jars="/usr/share/java/slf4j-simple.jar:$first/../../java/zookeeper-jute.jar:$first/../../java/zookeeper.jar:/usr/share/java/*" ;;
*) jars="$first/../conf:$first/../lib/*" ;;
esac`;

const LOG = {
  showDateTime: 'true',
  dateTimeFormat: 'yyyy-MM-dd HH:mm:ss.SSS',
  showShortLogName: 'true',
};

export function zookeeperDeployment({ parameters, changesMembers }: DeployOptions): ProcessDeployment {
  const settings = parameters as Settings;
  const own = Object.fromEntries(ownSettings(parameters).filter(([name]) => !isForJvm(name)));
  const isDynamic = changesMembers === true || settings.reconfig;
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
      'zoo.cfg': isDynamic
        ? changingConfiguration(node, nodes.map(memberLine), own)
        : fixedConfiguration(node, nodes, own),
    }),
    processes: (node, _, { upgradedTo = settings.version }) => [
      {
        name: 'zookeeper',
        command: [
          'sh',
          '-c',
          `${upgradedTo ? FIND_INSTALLED_JARS : FIND_JARS}\n${writeNumber(node)} && exec ${server(node, settings, isDynamic)}`,
        ],
      },
    ],
    members: zookeeperMembersWith(own),
    ...(settings.reconfig && { maintenance: MAINTENANCE }),
    integrity: INTEGRITY,
    ready: async (node) => (await modeOf(node)) !== null,
    leads: async (node) => (await modeOf(node)) === 'leader',
    wallClock: httpDate(({ address }) => `http://${address}:${ADMIN_PORT}/commands/ruok`),
    newClient: (context) => new ZooKeeperClient(context, settings),
  };
}

/** A setting such as `-Dname` or `-XX:Name` is an option of the JVM, and the others go into zoo.cfg. */
function isForJvm(setting: string): boolean {
  return setting.startsWith('-');
}

function writeNumber(node: NodeSite): string {
  return `mkdir -p ${dataOf(node)} && echo ${node.number} > ${dataOf(node)}/myid`;
}

function server(node: NodeSite, settings: Settings, isDynamic: boolean): string {
  const options = Object.entries(LOG).map(([name, value]) => `'-Dorg.slf4j.simpleLogger.${name}=${value}'`);
  if (!settings['force-sync']) options.push('-Dzookeeper.forceSync=no');
  for (const [name, value] of ownSettings(settings))
    if (isForJvm(name)) options.push(`'${name}=${value.replaceAll("'", "'\\''")}'`);
  // Else only a user with a password may change members.
  if (isDynamic) options.push('-Dzookeeper.skipACL=yes');
  return `java -Xmx192m -XX:+UseSerialGC -XX:-UsePerfData ${options.join(' ')} -cp "$jars" org.apache.zookeeper.server.quorum.QuorumPeerMain ${fileOf(node)}`;
}

/** The role of the server in its ensemble; null while it serves nobody. */
async function modeOf(node: NodeSite): Promise<string | null> {
  return /^Mode: (\w+)/m.exec(await statusOf(node))?.[1] ?? null;
}
