import { join } from 'node:path';
import {
  type DeployOptions,
  type LogAssertion,
  MILLISECOND,
  type NodeLocation,
  type ProcessDeployment,
  programClient,
  SECOND,
} from '../toolkit.ts';
import { metadata } from './admin.ts';
import { bootstrap, LOGS, STARTS_WITHIN } from './bootstrap.ts';
import { serverProperties } from './configuration.ts';
import { javaCommand, LOG4J_PROPERTIES, PROGRAMS } from './java.ts';
import { MAINTENANCE } from './maintenance.ts';
import type { Settings } from './parameters.ts';
import { upgradeWith } from './upgrade.ts';
import { BROKER_PORT } from './wire.ts';

const ASSERTIONS: readonly LogAssertion[] = [
  {
    agree: 'controller of epoch',
    pattern: /Completed transition to Leader\(.*?\bepoch=(?<key>\d+)/,
    optional: true,
  },
  // A broker survives these errors, but its groups, transactions or metadata are then out of date.
  {
    forbid: 'a coordinator cannot replay its log',
    // Up to 4.1 the line names the exception. Later releases print only the message of its wrapper.
    pattern: /Failed to load metadata from .*(IllegalStateException|due to (Replaying|Deserializing) record)/,
  },
  {
    forbid: 'a transaction coordinator cannot replay its log',
    pattern: /Error loading transactions from transaction log/,
  },
  // A loading fault is fatal on these nodes, because each is also a controller.
  { forbid: 'a broker cannot apply the metadata log', pattern: /Encountered metadata publishing fault/ },
];

/** Deploys nodes that are each a broker and a controller. */
export function kafkaDeployment({ parameters }: DeployOptions): ProcessDeployment {
  const settings = parameters as Settings;
  return {
    requires: PROGRAMS,
    nodes: { default: 3, min: 1, max: 5, maxDrawn: 3 },
    defaults: { rate: 20, concurrency: 4, timeLimit: 20 * SECOND, timeout: 10 * SECOND },
    // While a leader is missing, voters, fetchers and coordinators repeat their requests without a pause.
    linkLatency: 5 * MILLISECOND,
    startsWithin: STARTS_WITHIN,
    // A broker waits five minutes for the controller to approve its shutdown.
    stopsWithin: 360 * SECOND,
    keepsSetUp: true,
    files: (node, nodes) => ({
      'server.properties': serverProperties(node, nodes, settings),
      'log4j2.properties': LOG4J_PROPERTIES,
    }),
    processes: ({ home }) => [
      {
        name: 'kafka',
        command: javaCommand(
          'warn',
          `-Dlog4j2.configurationFile=${join(home, 'log4j2.properties')}`,
          'kafka.Kafka',
          join(home, 'server.properties'),
        ),
      },
    ],
    bootstrap: (cluster) => bootstrap(cluster, settings),
    ready: async (node) => (await metadata(node, [])).brokers.includes(node.number),
    leads: async (node) => (await metadata(node, [LOGS[0]])).partitions[0]?.leader === node.number,
    caughtUp: isInSync,
    maintenance: MAINTENANCE,
    upgrade: upgradeWith(settings),
    assertions: ASSERTIONS,
    newClient: programClient((_, nodes) => clientCommand(nodes, settings), { shared: true }),
  };
}

/** Whether a broker is an in-sync replica of all its partitions. */
async function isInSync(node: NodeLocation): Promise<boolean> {
  const { brokers, partitions } = await metadata(node);
  const own = partitions.filter(({ replicas }) => replicas.includes(node.number));
  return brokers.includes(node.number) && own.every(({ inSync }) => inSync.includes(node.number));
}

/** The command is the same for all clients, so that one JVM serves them. */
function clientCommand(nodes: readonly NodeLocation[], settings: Settings): string[] {
  return javaCommand(
    'error',
    `-Dbootstrap.servers=${nodes.map(({ address }) => `${address}:${BROKER_PORT}`)}`,
    `-Dacks=${settings.acks}`,
    `-Dgroup.protocol=${settings['group-protocol']}`,
    `-Drequest.timeout.ms=${Math.ceil(settings['request-timeout'] / MILLISECOND)}`,
    'Driver',
  );
}
