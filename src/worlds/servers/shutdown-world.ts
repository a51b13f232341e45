import { CLIENTS, type Fault, type NodeId } from '../../core/faults/fault.ts';
import { explains } from '../../core/faults/kinds.ts';
import type { DiskExposure } from '../../core/ledger/disk-fault-log.ts';
import type { Nanos } from '../../core/world/nanos.ts';

/** The functions of a world that `Shutdowns` uses. */
export interface ShutdownWorld {
  /** Changes the link between a node and the clients, without an event in the history. Rejects if the world cannot. */
  changeLink(node: NodeId, change: LinkChange): Promise<unknown>;
  diskExposure(node: NodeId): DiskExposure;
  /** The sum of `clockJumpOf` over all faults so far. */
  clockJumps(): Nanos;
  /** Empty if threads are not visible. */
  stacks(node: NodeId): readonly string[];
}

export type LinkChange = 'reset' | 'cut' | 'heal';

/** Returns the network fault that performs a `LinkChange`. */
export function linkFault(node: NodeId, change: LinkChange): Fault {
  if (change === 'reset') return { kind: 'network/reset', links: [[CLIENTS, node]] };
  const grudge = { [node]: [CLIENTS] };
  return change === 'cut' ? { kind: 'network/cut', grudge, mode: 'drop' } : { kind: 'network/heal', grudge };
}

/** Returns the time by which a fault may delay a timer. */
export function clockJumpOf(fault: Fault): Nanos {
  return explains(fault.kind, 'late-timers') && 'by' in fault ? Math.abs(fault.by) : 0;
}
