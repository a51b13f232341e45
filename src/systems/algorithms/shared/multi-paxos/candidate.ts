import type { NodeId } from '../../../../core/faults/fault.ts';
import { type Ballot, isAbove, isSame } from '../synod/ballot.ts';
import { promise } from './acceptor.ts';
import { becomeLeader } from './leader.ts';
import { isLeasedToOther } from './lease.ts';
import type { Accepted, Prepare, Promised, Refused } from './messages.ts';
import type { PaxosNode } from './node.ts';
import { resetElectionTimer, resign } from './role.ts';

/** Handles the election timeout: retransmits the current ballot's prepare, or starts a new ballot. */
export function onElectionTimer(node: PaxosNode): void {
  if (node.leadership !== null) return;
  resetElectionTimer(node);
  if (node.candidacy !== null) sendPrepares(node, node.candidacy.ballot, node.candidacy.from);
  else if (!isLeasedToOther(node, node.context.id)) startBallot(node);
}

/** Phase 1a, for all slots that are not known to be chosen (Lamport 2001, §3). */
function startBallot(node: PaxosNode): void {
  const { context, log } = node;
  const round = Math.max(node.promised.round, node.highestRoundSeen) + 1;
  const ballot: Ballot = { round, node: context.id };
  // The node's own promise is durable before the ballot is sent, so it never reuses the ballot after a restart.
  promise(node, ballot);
  const from = node.applied + 1;
  node.candidacy = { ballot, from, promised: new Set(), reported: new Map() };
  sendPrepares(node, ballot, from);
  const accepted = log.slice(from).flatMap((a) => a ?? []);
  onPromise(node, context.id, { type: 'promise', ballot, accepted });
}

function sendPrepares({ context, output, candidacy }: PaxosNode, ballot: Ballot, from: number): void {
  const prepare: Prepare = { type: 'prepare', ballot, from };
  for (const peer of context.peers) if (!candidacy!.promised.has(peer)) output.send(peer, prepare);
}

/** Collects the proposals that a promise reports. With promises from a majority, the node becomes leader. */
export function onPromise(node: PaxosNode, from: NodeId, { ballot, accepted }: Promised): void {
  const { candidacy } = node;
  if (candidacy === null || !isSame(candidacy.ballot, ballot)) return;
  candidacy.promised.add(from);
  for (const proposal of accepted) keepHighestProposal(candidacy.reported, proposal);
  if (candidacy.promised.size === node.majority) becomeLeader(node, candidacy);
}

function keepHighestProposal(reported: Map<number, Accepted>, proposal: Accepted): void {
  const best = reported.get(proposal.slot);
  if (best?.chosen === true) return;
  if (best === undefined || proposal.chosen || isAbove(proposal.ballot, best.ballot))
    reported.set(proposal.slot, proposal);
}

/** Abandons the current ballot, because an acceptor has promised a higher one. */
export function onRefused(node: PaxosNode, { ballot, promised }: Refused): void {
  const currentBallot = node.leadership?.ballot ?? node.candidacy?.ballot;
  if (currentBallot === undefined || !isSame(currentBallot, ballot)) return;
  node.highestRoundSeen = Math.max(node.highestRoundSeen, promised.round);
  resign(node);
}
