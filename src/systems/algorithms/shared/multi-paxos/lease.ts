import type { NodeId } from '../../../../core/faults/fault.ts';
import type { Nanos } from '../../../../core/world/nanos.ts';
import type { PaxosNode } from './node.ts';

/**
 * The clock that measures leases (Gray and Cheriton 1989; Chandra, Griesemer and Redstone, Paxos Made Live, 2007, §5.2).
 * A node that receives a leader's message supports no other candidate for one lease from the receipt. The leader counts
 * from the send, so its lease ends first if clocks run at the same rate. Times of different nodes are never compared.
 */
export function leaseClock({ context, bugs }: PaxosNode): Nanos {
  // The bug: a wall-clock jump lengthens or shortens the lease by the size of the jump.
  return bugs.has('lease-by-wall-clock') ? context.wallClock() : context.monotonic();
}

/** Grants a lease: until it ends, this node supports only `holder` as leader. */
export function grantLease(node: PaxosNode, holder: NodeId): void {
  node.lease = { holder, until: leaseClock(node) + node.settings.lease };
}

/** After a restart, supports no candidate for one lease, so that any lease granted before the crash has ended. */
export function awaitOldLeases(node: PaxosNode): void {
  grantLease(node, '');
}

/** Whether an unexpired lease to another node forbids supporting `candidate`. */
export function isLeasedToOther(node: PaxosNode, candidate: NodeId): boolean {
  return node.lease.holder !== candidate && leaseClock(node) < node.lease.until;
}

/** Whether a majority has granted this leader a lease that has not expired, allowing for clock drift. */
export function holdsLease(node: PaxosNode): boolean {
  const { settings, leadership, majority } = node;
  const sendTimes = [...leadership!.acknowledgedSendTimes.values()].sort((a, b) => b - a);
  // The leader counts towards the majority itself, so it needs `majority - 1` other nodes.
  const since = majority === 1 ? leaseClock(node) : (sendTimes[majority - 2] ?? Number.NEGATIVE_INFINITY);
  const margin = Math.ceil((settings.lease * 2 * settings.drift) / 1e6);
  return leaseClock(node) < since + settings.lease - margin;
}
