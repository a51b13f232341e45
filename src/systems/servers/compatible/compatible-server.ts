import type { Login } from '../shared/sql/login.ts';
import {
  type Cluster,
  type DeployOptions,
  declaresRoles,
  type NodeLocation,
  type ProcessDeployment,
  SECOND,
  SERVER_PARAMETERS,
  type ServerApi,
  type System,
  UsageError,
} from '../toolkit.ts';
import { PROTOCOLS } from './protocols.ts';

/**
 * A server that speaks the wire protocol of a built-in server. Any field of `System` set here overrides the protocol's
 * default.
 */
export interface CompatibleServer extends Partial<Omit<System, 'deploy'>> {
  readonly name: string;
  /** Nodes listen on the protocol's standard port. */
  readonly protocol: 'postgres' | 'mysql' | 'redis' | 'etcd' | 'mongodb';
  /** For `postgres`, the default is the user and database `postgres`. For `mysql`, it is the user and database `momus`, without a password. */
  readonly login?: Login;
  /**
   * Only `processes` is required. With `leads`, SQL and Redis clients connect to the leader instead of their own node. Tables and collections are
   * created after `bootstrap`. The fields of `api` override those of the protocol.
   */
  deploy(
    options: DeployOptions,
  ): Pick<ProcessDeployment, 'processes'> &
    Partial<Omit<ProcessDeployment, 'api'>> & { readonly api?: Partial<ServerApi> };
}

/**
 * Creates a system with the client, the error table and the workloads of a built-in server. It runs in virtual time by
 * default.
 */
export function compatibleServer({ protocol: name, login, deploy, ...overrides }: CompatibleServer): System {
  if (!Object.hasOwn(PROTOCOLS, name))
    throw new UsageError(
      `${overrides.name}: unknown protocol "${name}"; use ${Object.keys(PROTOCOLS).join(', ')}`,
    );
  const protocol = PROTOCOLS[name];
  if (login !== undefined && !protocol.hasLogin)
    throw new UsageError(`${overrides.name}: login applies only to the protocols postgres and mysql`);
  if (typeof deploy !== 'function')
    throw new UsageError(`${overrides.name}: deploy must be a function that returns { processes }`);
  return {
    about: `a server that speaks the ${name} protocol`,
    lecture: 'real servers',
    how: [],
    sources: [],
    bugs: {},
    assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
    worlds: ['virtual', 'linux', 'running'],
    serves: protocol.serves,
    guarantees: protocol.guarantees,
    // `promises` derives guarantees from the parameters and takes precedence, so omit it if the user has set `guarantees`.
    ...(protocol.promises && !overrides.guarantees && { promises: protocol.promises }),
    ...overrides,
    parameters: { ...protocol.parameters, version: SERVER_PARAMETERS.version, ...overrides.parameters },
    deploy(options) {
      const { api: ownApi, ...userDeployment } = deploy(options);
      if (declaresRoles(userDeployment))
        throw new UsageError('compatibleServer does not support roles; write a module with its own client');
      const primary = (node: NodeLocation, nodes: readonly NodeLocation[]) =>
        leaderOf(userDeployment, node, nodes);
      const { createSchema, ...client } = protocol.deploy(options, { login, primary });
      // Servers that are not told of each other form no cluster, and would seem to lose each other's writes.
      const { leads, bootstrap, processes } = userDeployment;
      const isStandalone = (leads ?? bootstrap) === undefined && processes?.length < 2;
      return {
        nodes: { default: 1, min: 1, max: 9, ...(isStandalone && { maxDrawn: 1 }) },
        startsWithin: 60 * SECOND,
        keepsSetUp: true,
        ...client,
        ...userDeployment,
        ...(ownApi && { api: { ...client.api, ...ownApi } as ServerApi }),
        async bootstrap(cluster) {
          await (userDeployment.bootstrap ?? startAll)(cluster);
          await createSchema?.(cluster);
        },
      };
    },
  };
}

async function startAll(cluster: Cluster): Promise<void> {
  for (const { id } of cluster.nodes) await cluster.start(id, { bootstrap: true });
  for (const { id } of cluster.nodes) await cluster.ready(id);
}

/** The first node that reports being the leader, or the client's own node if the system has no leaders. */
async function leaderOf(
  deployment: Partial<ProcessDeployment>,
  node: NodeLocation,
  nodes: readonly NodeLocation[],
): Promise<NodeLocation> {
  if (deployment.leads === undefined) return node;
  // Query all nodes in parallel, so that a paused node cannot block the search.
  const probes = [node, ...nodes.filter(({ id }) => id !== node.id)].map(async (candidate) => {
    if (await deployment.leads!(candidate)) return candidate;
    throw new Error('not the leader');
  });
  return Promise.any(probes).catch(() => {
    throw new Error('no node is the leader');
  });
}
