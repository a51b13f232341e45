import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { FaultKind, NodeId } from '../../core/faults/fault.ts';
import { checkFaultSupport, FIXED_MEMBERS, NO_POWER_LOSS_REASON } from '../../core/faults/worlds.ts';
import { removeTree } from '../../core/runtime/remove.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { ProcessDeployment } from '../../core/world/process-deployment.ts';
import type { RandomStream } from '../../core/world/random.ts';
import type { World } from '../../core/world/world.ts';
import { condaCommand, debianPackages } from '../servers/packages.ts';
import { healAll, inject } from './faults/inject.ts';
import { findPrograms } from './machine-programs.ts';
import { remoteAt } from './reach/addresses.ts';
import { RemoteHosts } from './remote-hosts.ts';
import { newRemoteRun } from './remote-run.ts';
import { ServersRun } from './servers-run.ts';

export interface RemoteOptions {
  readonly deployment: ProcessDeployment;
  readonly nodes: readonly NodeId[];
  /** The URLs of the hosts, one per node. */
  readonly hosts: readonly string[];
  readonly random: RandomStream;
  /** Directory for logs, or null to discard them. */
  readonly folder: string | null;
  /** The controller's timeout for an operation. */
  readonly timeout: Nanos;
  /** Aborts the run. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Creates a world in which Momus starts servers on the user's machines. Throws a `UsageError` if a machine is
 * unreachable or lacks a program.
 */
export async function remoteWorld(options: RemoteOptions): Promise<World> {
  const { deployment, nodes, random, timeout, signal } = options;
  const remotes = nodes.map((id, i) => [id, remoteAt(options.hosts[i] ?? '')] as const);
  for (const [id, { url, whyNoMachine }] of remotes)
    if (whyNoMachine !== undefined)
      throw new UsageError(`${id}: Momus can start servers only over ssh, not at ${url}`);
  const hosts = await RemoteHosts.open(new Map(remotes), newRemoteRun());
  const paths = await pathsOn(hosts, nodes, deployment).catch(async (error) => {
    await hosts.close();
    throw error;
  });
  const folder = options.folder ?? mkdtempSync(join(tmpdir(), 'momus-logs-'));
  const run = new ServersRun(hosts, deployment, paths, folder);
  const world = run.asWorld(
    {
      kind: 'running',
      can: (fault) => faultSupport(fault, hosts, deployment),
      canShape: (policy) => hosts.canShape(policy),
      client: (process, stream) =>
        deployment.newClient({
          process,
          nodes: run.cluster.nodes,
          timeout,
          random: random.fork(`client/${stream ?? process}`),
        }),
      inject: (fault) => inject(run, fault),
      healAll: () => healAll(run),
      health: run.health,
    },
    signal,
  );
  return {
    ...world,
    async stop() {
      const artifacts = await run.stop();
      if (options.folder === null) removeTree(folder);
      return artifacts;
    },
  };
}

/** Returns the PATH of the servers on each host. Throws a `UsageError` if a host lacks a program. */
async function pathsOn(
  hosts: RemoteHosts,
  nodes: readonly NodeId[],
  { requires }: ProcessDeployment,
): Promise<Map<NodeId, string>> {
  const found = await Promise.all(
    nodes.map(async (id) => ({ id, ...(await findPrograms(hosts.host(id).session, requires)) })),
  );
  const errors = found
    .filter(({ missing }) => missing.length > 0)
    .map(({ id, missing }) => {
      const [names, packages] = [missing.map((required) => required.binary), debianPackages(missing)];
      const apt = `Debian: apt install ${packages.join(' ')}; for built-in systems: momus doctor SYSTEM --install --host ...`;
      const commands = [packages.length === 0 ? null : apt, condaCommand(missing)];
      const instructions = commands.filter((command) => command !== null).join('; ');
      return `${id}: ${hosts.host(id).remote.url} lacks ${names.join(', ')} (${instructions})`;
    });
  if (errors.length > 0) throw new UsageError(errors);
  return new Map(found.map(({ id, path }) => [id, path]));
}

function faultSupport(fault: FaultKind, hosts: RemoteHosts, deployment: ProcessDeployment): true | string {
  if (fault === 'disk/lose-unsynced') return NO_POWER_LOSS_REASON;
  if (fault.startsWith('members/'))
    return (deployment.members ?? deployment.operator) !== undefined || FIXED_MEMBERS;
  const support = checkFaultSupport('running', fault);
  if (fault.startsWith('maintenance/')) return support;
  return support === true ? hosts.can(fault) : support;
}
