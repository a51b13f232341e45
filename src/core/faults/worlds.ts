import type { Fault, FaultIn } from './fault.ts';
import { type FaultInjector, type FaultKind, KINDS } from './kinds.ts';

/** Why a system does not support membership faults. */
export const FIXED_MEMBERS =
  'the nodes of this system neither join nor leave; a server module that declares `members` can, and so can raft, etcd and zookeeper';

/** Why maintenance faults are not supported unless Momus started the servers from a deployment. */
export const NO_MAINTENANCE = 'maintenance needs a system of real servers, such as etcd';

/** Why a world does not support power loss. */
export const NO_POWER_LOSS_REASON = 'Momus does not cut the power of machines that it does not own';

/** Why a world does not support Byzantine faults. */
export const NO_BYZANTINE_REASON = 'real servers do not lie at a command; node programs do';

/** Returns true if a world supports this fault kind, otherwise the reason. A user's nemesis may name an unknown kind. */
export function checkFaultSupport(world: FaultInjector, kind: FaultKind): true | string {
  return Object.hasOwn(KINDS, kind) ? KINDS[kind].worlds[world] : 'there is no such kind of fault';
}

/** Throws if the world does not support the fault, which should have been rejected before the run. */
export function assertFaultSupported<World extends FaultInjector>(
  world: World,
  fault: Fault,
): asserts fault is FaultIn<World> {
  const can = checkFaultSupport(world, fault.kind);
  if (can !== true) throw new Error(`${fault.kind} can't be injected: ${can}`);
}

/** Exhaustiveness check for a `switch` over faults: a missing kind is a compile error. */
export function unhandledFault(fault: never): never {
  throw new Error(`unhandled fault kind ${(fault as Fault).kind}`);
}
