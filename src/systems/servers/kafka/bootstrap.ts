import { join } from 'node:path';
import { bootstrapWaiter } from '../shared/bootstrap-waiter.ts';
import { type Cluster, MILLISECOND, type NodeLocation, SECOND, startRoles } from '../toolkit.ts';
import { createTopic, hasCoordinator, metadata } from './admin.ts';
import { WARM_UP_TOPIC } from './client/driver.ts';
import { dataOf, identityOf, propertiesText, replicasIn } from './configuration.ts';
import { javaCommand } from './java.ts';
import { chosenSettings, FEATURES, type Settings } from './parameters.ts';

export const STARTS_WITHIN = 120 * SECOND;

/** The topics of the workload's default logs. The brokers create further topics when a client first uses them. */
export const LOGS = ['log0', 'log1', 'log2', 'log3'] as const;

const CLUSTER_ID = idOf('momus-kafka-test');
const until = bootstrapWaiter({ within: STARTS_WITHIN, every: 100 * MILLISECOND });

/** Formats and starts the nodes, and creates the topics and the coordinators. */
export async function bootstrap(cluster: Cluster, settings: Settings): Promise<void> {
  const { nodes } = cluster;
  for (const node of nodes) await format(cluster, node, settings);
  await startRoles(cluster);
  const first = nodes[0]!;
  await until(
    'register its brokers',
    async () => (await metadata(first, [])).brokers.length === nodes.length,
  );
  for (const [i, topic] of [...LOGS, WARM_UP_TOPIC].entries()) {
    // Each log has its leader on the next node.
    const replicas = Array.from(
      { length: replicasIn(nodes) },
      (_, j) => nodes[(i + j) % nodes.length]!.number,
    );
    await until(`create ${topic}`, () => createTopic(first, topic, replicas).then(() => true));
  }
  for (const kind of ['group', 'transaction'] as const)
    await until(`elect a ${kind} coordinator`, () => hasCoordinator(first, kind));
}

/** Kafka's storage tool needs a JVM. So it formats the same directory for every node, which Momus caches, and each node changes its copy. */
async function format(cluster: Cluster, node: NodeLocation, settings: Settings): Promise<void> {
  const template = join(node.home, 'formatted');
  const alone = { number: 1, address: 'localhost' };
  const features = [...chosenSettings(settings)].filter(([name]) => FEATURES.includes(name));
  const tool = javaCommand('error', 'kafka.tools.StorageTool', 'format', '--cluster-id', CLUSTER_ID);
  await cluster.run(
    node.id,
    [
      'sh',
      '-c',
      'printf %s "$0" > "$HOME/format.properties" && exec "$@" --config "$HOME/format.properties"',
      propertiesText(identityOf(alone, [alone], template)),
      ...tool,
      ...features.flatMap((feature) => ['--feature', feature.join('=')]),
    ],
    { makes: template },
  );
  const meta = propertiesText({
    version: 1,
    'cluster.id': CLUSTER_ID,
    'node.id': node.number,
    'directory.id': idOf(`momus-data-dir-${node.number}`),
  });
  const copy = 'cp -R "$0" "$1" && printf %s "$2" > "$1/meta.properties" && sync';
  await cluster.run(node.id, ['sh', '-c', copy, template, dataOf(node), meta]);
}

/** Encodes 16 characters as a Kafka UUID. */
function idOf(name: string): string {
  return Buffer.from(name).toString('base64url');
}
