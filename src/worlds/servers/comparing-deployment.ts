import type { Maintenance, Verification } from '../../../histories/compared-operations.ts';
import { own } from '../../core/world/own.ts';
import type { Cluster, NodeLocation, ProcessDeployment } from '../../core/world/process-deployment.ts';
import { randomOf } from '../../core/world/random.ts';
import { COMPARE, REFERENCE, type ServerApi } from '../../core/world/server-api.ts';
import { referenceVersionOf } from '../../core/world/server-parameters.ts';
import { startRoles } from '../../core/world/start-roles.ts';
import type { DeployOptions, System } from '../../core/world/system.ts';
import { ComparingClients } from './comparing-clients.ts';
import type { ServerCluster } from './server-cluster.ts';

/** Deploys the system for the reference node. Returns undefined if the API does not ask for one, or the system needs more nodes. */
export function referenceDeployment(
  system: System,
  options: DeployOptions,
  { checks, referenceParameters }: ServerApi,
): ProcessDeployment | undefined {
  if (checks?.includes('reference') === false) return undefined;
  const parameters = { ...options.parameters, ...referenceParameters };
  const deployment = system.deploy({ ...options, parameters }) as ProcessDeployment;
  if (deployment.nodes.min > 1) return undefined;
  const version = referenceVersionOf(options.parameters);
  return version === undefined ? deployment : installedIn(version, deployment);
}

/** Makes a deployment take its servers and its setup commands from another installation. */
function installedIn(version: string, deployment: ProcessDeployment): ProcessDeployment {
  const withVersion = <T>(options: T) => ({ ...options, installedIn: version });
  return {
    ...deployment,
    processes: (...args) => deployment.processes(...args).map(withVersion),
    bootstrap: (cluster) =>
      bootstrap(deployment, {
        ...restricted(cluster, cluster.nodes),
        run: (node, command, options) => cluster.run(node, command, withVersion(options)),
      }),
  };
}

/**
 * Adapts a deployment to the workload `compare`, and returns any other unchanged. If the world has a reference node, that
 * node runs a second deployment of the system, and neither deployment sees the other's nodes.
 */
export function comparingDeployment(
  system: System,
  options: DeployOptions,
  deployment: ProcessDeployment,
): ProcessDeployment {
  // A membership change would send its requests through any node, including the reference node.
  const { members: _, ...subject } = deployment;
  const { api, files, leads, logs, recover, caughtUp, maintenance = {}, integrity = {} } = subject;
  if (options.workload !== COMPARE || api === undefined) return deployment;
  const reference = referenceDeployment(system, options, api);
  const deploymentOf = ({ id }: NodeLocation) => (id === REFERENCE ? reference! : subject);
  const peersOf = (node: NodeLocation, nodes: readonly NodeLocation[]) =>
    node.id === REFERENCE ? referenceIn(nodes) : subjectsIn(nodes);
  const locationOf = (node: NodeLocation) => referenceIn([node])[0] ?? node;
  let cluster: ServerCluster;
  const clients = new ComparingClients(subject, reference, {
    comparesVersions: referenceVersionOf(options.parameters) !== undefined,
    recover: (how) => restart(cluster, how),
    maintain: (step, node, signal) => maintain(subject, cluster, step, node, signal),
  });
  return {
    ...subject,
    ...(files && {
      files: (node, nodes) => deploymentOf(node).files?.(locationOf(node), peersOf(node, nodes)) ?? {},
    }),
    ...(logs && { logs: (node) => deploymentOf(node).logs?.(locationOf(node)) ?? [] }),
    ...(leads && { leads: async (node) => node.id !== REFERENCE && leads(node) }),
    ...(caughtUp && {
      caughtUp: async (node, step) =>
        node.id === REFERENCE || caughtUp(node, { ...step, nodes: subjectsIn(step.nodes) }),
    }),
    ...(recover && { recover: (whole) => recover(restricted(whole, subjectsIn(whole.nodes))) }),
    processes: (node, nodes, start) =>
      deploymentOf(node).processes(locationOf(node), peersOf(node, nodes), start),
    ready: (node, whole) =>
      deploymentOf(node).ready(locationOf(node), restricted(whole as Cluster, peersOf(node, whole.nodes))),
    async bootstrap(whole) {
      cluster = whole as ServerCluster;
      const references = referenceIn(whole.nodes);
      await Promise.all([
        bootstrap(subject, restricted(whole, subjectsIn(whole.nodes))),
        references.length > 0 && bootstrap(reference!, restricted(whole, references)),
      ]);
    },
    maintenance: mapValues(maintenance, (operation) => ({
      ...operation,
      run: (node, step) => operation.run(node, { ...step, nodes: subjectsIn(step.nodes) }),
    })),
    ...(subject.integrity && {
      integrity: mapValues(integrity, (check) => ({
        ...check,
        check: (nodes, whole) => check.check(subjectsIn(nodes), whole),
      })),
    }),
    newClient: (context) =>
      clients.newClient({ ...context, nodes: subjectsIn(context.nodes) }, referenceIn(context.nodes)[0]),
  };
}

function subjectsIn(nodes: readonly NodeLocation[]): NodeLocation[] {
  return nodes.filter(({ id }) => id !== REFERENCE);
}

/** Returns the reference node as the first node of its own cluster. */
function referenceIn(nodes: readonly NodeLocation[]): NodeLocation[] {
  return nodes.flatMap((node) => (node.id === REFERENCE ? [{ ...node, number: 1 }] : []));
}

function restricted(cluster: Cluster, nodes: readonly NodeLocation[]): Cluster {
  return {
    nodes,
    running: (node) => cluster.running(node),
    killsOf: (node) => cluster.killsOf?.(node) ?? 0,
    start: (node, options) => cluster.start(node, options),
    ready: (node) => cluster.ready(node),
    stop: (node) => cluster.stop(node),
    run: (node, command, options) => cluster.run(node, command, options),
  };
}

async function bootstrap(deployment: ProcessDeployment, cluster: Cluster): Promise<void> {
  if (deployment.bootstrap !== undefined) return deployment.bootstrap(cluster);
  await startRoles(cluster);
}

/** A cluster that may be able to start servers on a copy of its files. Otherwise a kill has to do. */
type CopyingCluster = ServerCluster & { recoverCopy?(): Promise<readonly NodeLocation[]> };

/** Restarts all nodes at once, and returns them. In a rolling restart, the other nodes could restore what one node has lost. */
async function restart(
  cluster: CopyingCluster,
  how: NonNullable<Verification['after']>,
): Promise<readonly NodeLocation[]> {
  if (how === 'copy' && cluster.recoverCopy !== undefined) return cluster.recoverCopy();
  const nodes = subjectsIn(cluster.nodes);
  const stop = ({ id }: NodeLocation) =>
    how === 'restart' ? cluster.node(id).processes.stop() : cluster.kill(id);
  if (how === 'restart' && cluster.stopTogether !== undefined)
    await cluster.stopTogether(nodes.map(({ id }) => id));
  else await Promise.all(nodes.map(stop));
  // The dumps that follow show whether a node has recovered.
  await cluster.recover();
  return nodes;
}

/** Runs a maintenance operation. Resolves to the corruption that it has reported, if any. */
async function maintain(
  { maintenance = {} }: ProcessDeployment,
  cluster: Cluster,
  { operation, seed }: Maintenance,
  node: NodeLocation,
  signal: AbortSignal,
): Promise<string | undefined> {
  const found = own(maintenance, operation);
  if (found === undefined) throw new Error(`unknown maintenance operation "${operation}"`);
  const corruptions: string[] = [];
  const reportCorruption = (description: string) => void corruptions.push(description);
  const nodes = subjectsIn(cluster.nodes);
  await found
    .run(node, { nodes, cluster, random: randomOf(seed), signal, reportCorruption })
    .catch((error) => {
      if (corruptions.length === 0) throw error;
    });
  return corruptions[0];
}

function mapValues<T>(record: Readonly<Record<string, T>>, map: (value: T) => T): Record<string, T> {
  return Object.fromEntries(Object.entries(record).map(([name, value]) => [name, map(value)]));
}
