import { fileURLToPath } from 'node:url';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { UsedImages } from '../../core/spec/test-spec.ts';
import { pathForDisplay } from '../../core/text/place.ts';
import type { Client } from '../../core/world/client.ts';
import type {
  Cluster,
  NodeLocation,
  ProcessDeployment,
  ServerClientContext,
} from '../../core/world/process-deployment.ts';
import type { System } from '../../core/world/system.ts';
import { type LinuxStack, prepareForHosts, processOf, provision } from './linux/stack-on-hosts.ts';
import type { ComposeProject } from './project.ts';
import { type ComposeOptions, readCompose } from './read/read-compose.ts';
import { START_TIMEOUT, startInOrder, withNotes } from './stack.ts';

/** The argument of `ComposeSystem.newClient`. */
export interface ComposeClientContext extends ServerClientContext {
  /** Each service's host by its name. */
  readonly services: Readonly<Record<string, NodeLocation>>;
}

/** The parts of a system that a compose file does not describe: its client and its guarantees. */
export interface ComposeSystem extends ComposeOptions {
  /** Workloads that the client can do, with their functions: `{ register: ['read', 'write'] }`. */
  readonly serves: System['serves'];
  /** The guarantees to check: `['linearizable']`. */
  readonly guarantees: System['guarantees']['safety'];
  /** Creates an unopened client. */
  newClient(context: ComposeClientContext): Client;
}

/**
 * Defines a system for the linux world from compose files. Write `export const system = composeSystem(...)`
 * in a module and pass that module to `momus test`. Paths are relative to the current directory. Throws a
 * `UsageError` with one line for each problem in the files.
 */
export function composeSystem(files: string | URL | readonly (string | URL)[], options: ComposeSystem) {
  const { serves, guarantees, newClient } = options;
  const paths = (Array.isArray(files) ? files : [files]).map((file) =>
    file instanceof URL ? fileURLToPath(file) : String(file),
  );
  const project = readCompose(paths, options);
  const sharingService = project.services.find(({ name, host }) => name !== host);
  if (sharingService !== undefined)
    throw new UsageError(
      `${sharingService.place}: ${sharingService.name} shares the network of ${sharingService.host} (network_mode), which is supported only by compose(...) in a function test`,
    );
  const nodeNames = project.services.map(({ name }) => name);
  return {
    name: project.name,
    about: `the services ${nodeNames.join(', ')} of ${paths.map(pathForDisplay).join(', ')}`,
    assumes: { network: 'fair-loss', nodes: 'crash-recovery', timing: 'asynchronous' },
    guarantees: { safety: guarantees, liveness: [] },
    serves,
    worlds: ['linux'],
    nodeNames,
    deploy: ({ images }) => composeDeployment(project, newClient, images),
  } as const satisfies Partial<System>;
}

/** Deploys the services of a Compose project as a cluster of the linux world, with one node per service. */
function composeDeployment(
  project: ComposeProject,
  newClient: (context: ComposeClientContext) => Client,
  pinnedImages?: UsedImages,
): ProcessDeployment {
  const count = project.services.length;
  let stack: LinuxStack;
  let images: UsedImages | undefined;
  const bringUp = (cluster: Cluster) =>
    startInOrder(
      project,
      async (service) => {
        await cluster.start(service);
        // The readiness check runs the hooks, which must end before dependent services start.
        if (stack.services.get(service)!.container.postStart.length > 0) await cluster.ready(service);
      },
      (service) => cluster.ready(service),
    );
  return {
    requires: [],
    nodes: { default: count, min: count, max: count },
    startsWithin: START_TIMEOUT,
    keepsSetUp: true,
    notes: () => stack.notes,
    images: () => images,
    async bootstrap(cluster) {
      stack = await prepareForHosts(project, pinnedImages);
      images = stack.images;
      const locationOf = (service: string) => cluster.nodes.find(({ id }) => id === service)!;
      for (const { id } of cluster.nodes) provision(stack, id, locationOf);
      const startAll = async () => {
        await bringUp(cluster);
        await Promise.all(cluster.nodes.map(({ id }) => cluster.ready(id)));
      };
      await withNotes(project, startAll());
    },
    recover: bringUp,
    processes: (location) => [processOf(location.id, location)],
    ready: (location, cluster) => stack.ready.get(location.id)!(location, cluster),
    newClient: (context) =>
      newClient({
        ...context,
        services: Object.fromEntries(context.nodes.map((location) => [location.id, location])),
      }),
  };
}
