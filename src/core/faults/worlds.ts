import type { Fault, FaultIn } from './fault.ts';
import { type Carrier, type FaultKind, KINDS } from './kinds.ts';

/** Reason where no nemesis can change who is a member. */
export const FIXED_MEMBERS =
  'the nodes of this system neither join nor leave; those of raft, etcd and zookeeper do';

/** Reason where the nodes are not servers that Momus has started from a deployment. */
export const NO_MAINTENANCE = 'maintenance needs a system of real servers, such as etcd';

/** Reason where nobody can cut the power of the machines. */
export const POWERED = 'Momus does not cut the power of machines that it does not own';

/** Reason where the messages of programs can't be falsified. */
export const HONEST_PROGRAMS = 'real servers do not lie at a command; node programs do';

/** Whether a world carries out such faults, or why it can't. Nemeses of users may name kinds that don't exist. */
export function isCarriedOut(world: Carrier, kind: FaultKind): true | string {
  return Object.hasOwn(KINDS, kind) ? KINDS[kind].worlds[world] : 'there is no such kind of fault';
}

/** Throws for a fault that the world refuses: it was to be refused before the run. */
export function refuseForeign<World extends Carrier>(
  world: World,
  fault: Fault,
): asserts fault is FaultIn<World> {
  const can = isCarriedOut(world, fault.kind);
  if (can !== true) throw new Error(`${fault.kind} can't be injected: ${can}`);
}

/** End of a `switch` over faults: the compiler refuses it while a kind is missing. */
export function notCarriedOut(fault: never): never {
  throw new Error(`${(fault as Fault).kind} is carried out by nobody`);
}
