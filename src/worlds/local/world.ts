import { UsageError } from '../../core/errors/usage-error.ts';
import type { FaultKind } from '../../core/faults/fault.ts';
import { checkFaultSupport, FIXED_MEMBERS, NO_BYZANTINE_REASON } from '../../core/faults/worlds.ts';
import type { World } from '../../core/world/world.ts';
import { beginRun } from './begin-run.ts';
import { clockSupport } from './clock/support.ts';
import { whyNoFuseDisks } from './disk/support.ts';
import { healAll, inject } from './faults/inject.ts';
import { MAX_NODES } from './lease.ts';
import { requirePackages } from './npm-packages.ts';
import { requirePrograms } from './programs/missing.ts';
import { requireReadablePrograms } from './programs/readable.ts';
import { type LinuxOptions, LinuxRun } from './run.ts';
import { whyNoLinuxWorld } from './support.ts';

export type { LinuxOptions } from './run.ts';

/**
 * Creates a world of real servers on this machine, with a network namespace per node. Throws a `UsageError` with advice
 * if the machine lacks support. `stop` releases the run's resources; after a crash, `undo` does.
 */
export async function linuxWorld(options: LinuxOptions): Promise<World> {
  const { deployment, timeout, random, signal } = options;
  checkMachine(options);
  const clocks = await clockSupport();
  const run = new LinuxRun(await beginRun(), options);
  return run.asWorld(
    {
      kind: 'linux',
      can: (fault) => faultSupport(fault, clocks, options),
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
}

function checkMachine({ system, deployment, nodes }: LinuxOptions): void {
  const unsupported = whyNoLinuxWorld();
  if (unsupported !== undefined) throw new UsageError(`the linux world: ${unsupported}`);
  if (nodes.length > MAX_NODES)
    throw new UsageError(`the linux world supports at most ${MAX_NODES} nodes, not ${nodes.length}`);
  requirePrograms(deployment.requires);
  requireReadablePrograms(deployment.requires, deployment.user);
  requirePackages(system, deployment.npm);
}

function faultSupport(
  fault: FaultKind,
  clocks: Awaited<ReturnType<typeof clockSupport>>,
  { plainDisks, deployment }: LinuxOptions,
): true | string {
  if (fault.startsWith('clock/') && typeof clocks === 'string') return clocks;
  if (fault.startsWith('disk/'))
    return plainDisks
      ? '--disk plain leaves the data on the disk of the machine'
      : (whyNoFuseDisks() ?? true);
  if (fault.startsWith('members/'))
    return (deployment.members ?? deployment.operator) !== undefined || FIXED_MEMBERS;
  if ((fault === 'process/lie' || fault === 'process/honest') && deployment.lie === undefined)
    return NO_BYZANTINE_REASON;
  return checkFaultSupport('linux', fault);
}
