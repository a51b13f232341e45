import type { NodeId } from '../../../core/faults/fault.ts';
import type { Reply } from '../shared/log-client.ts';
import type { RaftNode } from './node.ts';
import { recordTerm } from './storage/journal.ts';

/** Records the current term and vote in the journal. They are durable only after the next sync. */
export function recordVote(node: RaftNode): void {
  if (node.bugs['vote-not-persisted']) return;
  recordTerm(node.journal, node.term, node.votedFor);
}

/** Moves to a newer term that another node began (figure 3.1, rules for all servers). */
export function enterTerm(node: RaftNode, term: number): void {
  node.term = term;
  node.votedFor = null;
  recordVote(node);
  becomeFollower(node, null);
}

/** Becomes a follower in the current term. `leader` is null if the leader is unknown. */
export function becomeFollower(node: RaftNode, leader: NodeId | null): void {
  if (node.leadership !== null) stepDown(node);
  if (node.leader !== leader || leader === null) {
    node.matchedIndex = 0;
    node.acknowledgedIndex = 0;
    node.heardRound = 0;
  }
  node.role = 'follower';
  node.leader = leader;
  node.votes.clear();
}

/** Restarts the election timer with a new random timeout. */
export function resetElectionTimer(node: RaftNode): void {
  const { context, settings } = node;
  const shortest = settings['election-timeout'];
  node.quietSince = context.monotonic();
  node.electionTimeout = context.random.between(shortest, 2 * shortest);
  context.setTimer('election', node.electionTimeout);
}

/** Ends leadership and responds to waiting clients. A later leader may still commit their writes; reads just fail. */
function stepDown(node: RaftNode): void {
  const { context } = node;
  const { pending, reads } = node.leadership!;
  node.leadership = null;
  context.cancelTimer('heartbeat');
  resetElectionTimer(node);
  for (const request of pending.values()) context.reply(request, { type: 'unknown' } satisfies Reply);
  for (const { request } of reads)
    context.reply(request, { type: 'not-leader', leader: null } satisfies Reply);
  context.trace({ role: 'follower', term: node.term });
}
