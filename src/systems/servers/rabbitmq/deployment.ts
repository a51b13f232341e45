import { join } from 'node:path';
import {
  type Cluster,
  type DeployOptions,
  MILLISECOND,
  type Nanos,
  type NodeSite,
  ownSettings,
  type Parameters,
  type ParameterValues,
  type ProcessDeployment,
  SECOND,
  SERVER_PARAMETERS,
} from '../toolkit.ts';
import { RabbitClient } from './client.ts';
import {
  AMQPLIB,
  CLIENT_PORT,
  COOKIE,
  connect,
  declareQueue,
  nameOf,
  QUEUE,
  QUEUE_KINDS,
  type QueueKind,
} from './connection.ts';
import { maintenanceOf } from './maintenance.ts';

export const PARAMETERS = {
  queue: {
    type: 'choice',
    of: QUEUE_KINDS,
    default: 'quorum',
    about:
      'quorum: replicated by Raft; classic: only on the first server; mirrored: classic, with a copy on each server',
  },
  ...SERVER_PARAMETERS,
} as const satisfies Parameters;

type Settings = ParameterValues<typeof PARAMETERS> & { readonly queue: QueueKind };

/** A copy on each server, and everything else as it is by default. */
const MIRRORED = JSON.stringify({ 'ha-mode': 'all' });

/** After how long without a sign a server counts as gone, s. */
const TICK_TIME = 8;

export function rabbitmqDeployment({ parameters }: DeployOptions): ProcessDeployment {
  const { queue } = parameters as Settings;
  const own = ownSettings(parameters);
  return {
    requires: [{ binary: 'rabbitmq-server', beside: ['rabbitmqctl'], package: 'rabbitmq-server' }],
    npm: [AMQPLIB],
    nodes: { default: 3, min: 3, max: 5 },
    // A server that was cut off stops its work, and begins again when it sees a majority.
    defaults: { settle: 45 * SECOND },
    user: 'nobody',
    startsWithin: 180 * SECOND,
    files: (node, nodes) => ({
      '.erlang.cookie': COOKIE,
      'rabbitmq.conf': configuration(node, nodes, own),
      enabled_plugins: '[].\n',
    }),
    processes: (node) => [
      {
        name: 'rabbitmq',
        // Erlang refuses a cookie that others could read.
        command: ['sh', '-c', `chmod 400 ${join(node.home, '.erlang.cookie')} && exec rabbitmq-server`],
        env: environment(node),
      },
    ],
    bootstrap: (cluster) => bootstrap(cluster, queue),
    async ready(node) {
      const connection = await connect(node);
      await connection.close();
      return true;
    },
    maintenance: maintenanceOf(queue),
    wallClock: { ask: serverTime, granularity: MILLISECOND },
    newClient: (context) => new RabbitClient(context),
  };
}

function environment(node: NodeSite): Record<string, string> {
  const { home, data } = node;
  return {
    HOME: home,
    RABBITMQ_USE_LONGNAME: 'true',
    RABBITMQ_NODENAME: nameOf(node),
    RABBITMQ_CONFIG_FILE: join(home, 'rabbitmq.conf'),
    RABBITMQ_ENABLED_PLUGINS_FILE: join(home, 'enabled_plugins'),
    RABBITMQ_GENERATED_CONFIG_DIR: join(home, 'generated'),
    RABBITMQ_MNESIA_BASE: join(data, 'rabbitmq'),
    RABBITMQ_LOG_BASE: join(home, 'log'),
    RABBITMQ_LOGS: '-',
    RABBITMQ_PID_FILE: join(home, 'pid'),
    // One scheduler does, and many servers fit on one machine.
    RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: `-kernel net_ticktime ${TICK_TIME} +S 1:1 +sbwt none`,
  };
}

function configuration(node: NodeSite, nodes: readonly NodeSite[], own: readonly [string, string][]): string {
  const settings = [
    `listeners.tcp.1 = ${node.address}:${CLIENT_PORT}`,
    'loopback_users = none',
    'cluster_partition_handling = pause_minority',
    'cluster_formation.peer_discovery_backend = classic_config',
    ...nodes.map((one, i) => `cluster_formation.classic_config.nodes.${i + 1} = ${nameOf(one)}`),
  ];
  const kept = settings.filter((line) => !own.some(([name]) => line.startsWith(`${name} =`)));
  return `${[...kept, ...own.map(([name, value]) => `${name} = ${value}`)].join('\n')}\n`;
}

/** The machine's clock as the server sees it. Erlang's own time follows a step of it by one percent at most. */
async function serverTime(node: NodeSite, cluster: Pick<Cluster, 'run'>): Promise<Nanos> {
  return Number(await control(node, cluster, 'eval', 'os:system_time(microsecond).')) * 1e3;
}

function control(node: NodeSite, cluster: Pick<Cluster, 'run'>, ...command: string[]): Promise<string> {
  return cluster.run(node.id, ['rabbitmqctl', ...command], { env: environment(node) });
}

/** The first makes the cluster and the others join it; then the first makes the queue. */
async function bootstrap(cluster: Cluster, queue: QueueKind): Promise<void> {
  const [first, ...others] = cluster.nodes;
  await cluster.start(first!.id);
  await cluster.ready(first!.id);
  await Promise.all(others.map(({ id }) => cluster.start(id)));
  await Promise.all(others.map(({ id }) => cluster.ready(id)));
  if (queue === 'mirrored') await control(first!, cluster, 'set_policy', 'mirrored', `^${QUEUE}$`, MIRRORED);
  await declareQueue(first!, queue, cluster.nodes.length);
}
