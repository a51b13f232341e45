import type { NodeId } from '../../../../core/faults/fault.ts';
import { type Ballot, isAbove, isSame } from '../synod/ballot.ts';
import { learnUpTo } from './learner.ts';
import { grantLease, isLeasedToOther } from './lease.ts';
import type { Accept, Accepted, Prepare, Value } from './messages.ts';
import type { PaxosNode } from './node.ts';
import { recordAccepted, recordPromise } from './records.ts';
import { resetElectionTimer, resign } from './role.ts';

/** Phase 1b: promises to reject lower ballots in every slot, and reports the accepted proposals. */
export function onPrepare(node: PaxosNode, from: NodeId, { ballot, from: firstSlot }: Prepare): void {
  // Ignore the candidate during another node's lease, so that an isolated node cannot depose a working leader.
  if (isLeasedToOther(node, from)) return;
  if (!promise(node, ballot)) {
    node.output.send(from, { type: 'refused', ballot, promised: node.promised });
    return;
  }
  resetElectionTimer(node);
  const accepted = node.log.slice(firstSlot).flatMap((a) => a ?? []);
  node.output.send(from, { type: 'promise', ballot, accepted });
}

/** Promises `ballot`. Returns false if a higher ballot is already promised. */
export function promise(node: PaxosNode, ballot: Ballot): boolean {
  if (isAbove(node.promised, ballot)) return false;
  if (isSame(node.promised, ballot)) return true;
  node.promised = ballot;
  recordPromise(node);
  resign(node);
  return true;
}

/** Phase 2b for each slot in the message. Also learns which slots the leader knows to be chosen. */
export function onAccept(node: PaxosNode, from: NodeId, message: Accept): void {
  const { ballot, proposals, sentAt } = message;
  if (!promise(node, ballot)) {
    node.output.send(from, { type: 'refused', ballot, promised: node.promised });
    return;
  }
  node.leader = from;
  grantLease(node, from);
  resetElectionTimer(node);
  for (const { slot, value } of proposals) accept(node, slot, ballot, value);
  node.output.send(from, { type: 'accepted', ballot, slots: proposals.map(({ slot }) => slot), sentAt });
  learnUpTo(node, from, message);
}

/** Accepts a proposal of the promised ballot, unless the slot is already known to be chosen. */
export function accept(node: PaxosNode, slot: number, ballot: Ballot, value: Value): void {
  const existing = node.log[slot];
  if (existing !== undefined && (existing.chosen || isSame(existing.ballot, ballot))) return;
  const accepted: Accepted = { slot, ballot, value, chosen: false };
  node.log[slot] = accepted;
  recordAccepted(node, accepted);
}
