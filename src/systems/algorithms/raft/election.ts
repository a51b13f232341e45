import type { NodeId } from '../../../core/faults/fault.ts';
import { becomeLeader } from './leader/leadership.ts';
import { lastIndex, lastTerm } from './log.ts';
import type { Vote, VoteRequest } from './messages.ts';
import { quorum, type RaftNode } from './node.ts';
import { becomeFollower, enterTerm, recordVote, resetElectionTimer } from './role.ts';

/** Handles the election timer: starts a pre-vote, unless a leader was heard from in the meantime. */
export function onElectionTimer(node: RaftNode): void {
  if (node.role === 'leader') return;
  const remaining = node.quietSince + node.electionTimeout - node.context.monotonic();
  if (remaining > 0) {
    node.context.setTimer('election', remaining);
    return;
  }
  resetElectionTimer(node);
  // A removed node stays passive, but only once its removal is committed: until then it may be needed (Ongaro 2014, §4.2.2).
  if (!node.voters.includes(node.context.id) && node.votersIndex <= node.commitIndex) return;
  becomeFollower(node, null);
  node.role = 'pre-candidate';
  requestVotes(node);
}

/** Responds to a candidate. A granted vote is sent only once it is on disk (figure 3.1, RequestVote). */
export function onVoteRequest(node: RaftNode, from: NodeId, request: VoteRequest): void {
  const { term, pre } = request;
  if (term > node.term && hasRecentLeader(node)) {
    denyVote(node, from, pre);
    return;
  }
  if (term > node.term && !pre) enterTerm(node, term);
  const mayVote = pre ? term > node.term : term === node.term && (node.votedFor ?? from) === from;
  if (!mayVote || !isUpToDate(node, request)) {
    denyVote(node, from, pre);
  } else if (pre) {
    node.context.send(from, { type: 'vote', term, pre, granted: true });
  } else {
    if (node.votedFor === null) {
      node.votedFor = from;
      recordVote(node);
    }
    resetElectionTimer(node);
    node.promises.push({ to: from, term, recorded: node.journal.recorded });
  }
}

/** Counts a vote. */
export function onVote(node: RaftNode, from: NodeId, { term, pre, granted }: Vote): void {
  if (!granted) {
    if (term > node.term) enterTerm(node, term);
    return;
  }
  const isForCurrentElection = pre
    ? node.role === 'pre-candidate' && term === node.term + 1
    : node.role === 'candidate' && term === node.term;
  if (isForCurrentElection) countVote(node, from);
}

/** Sends the votes that have become durable. Once a candidate's vote for itself is durable, it sends its vote requests. */
export function sendDurableVotes(node: RaftNode): void {
  const { promises, journal, context } = node;
  while (promises.length > 0 && promises[0]!.recorded <= journal.durable) {
    const { to, term } = promises.shift()!;
    if (term !== node.term) continue;
    if (to !== context.id) context.send(to, { type: 'vote', term, pre: false, granted: true });
    else if (node.role === 'candidate') requestVotes(node);
  }
}

/** Whether this node heard from a leader within the minimum election timeout. If so, it rejects candidates (§4.2.3). */
function hasRecentLeader(node: RaftNode): boolean {
  if (node.role === 'leader') return true;
  return node.context.monotonic() - node.leaderHeardAt < node.settings['election-timeout'];
}

/** Whether the candidate's log is at least as up to date as this node's (§3.6.1). */
function isUpToDate({ log, bugs }: RaftNode, candidate: VoteRequest): boolean {
  if (bugs['no-up-to-date-check']) return true;
  const localTerm = lastTerm(log);
  return (
    candidate.lastTerm > localTerm ||
    (candidate.lastTerm === localTerm && candidate.lastIndex >= lastIndex(log))
  );
}

function denyVote(node: RaftNode, candidate: NodeId, pre: boolean): void {
  node.context.send(candidate, { type: 'vote', term: node.term, pre, granted: false });
}

/** Starts a new term and votes for itself. Vote requests are sent once that vote is on disk. */
function becomeCandidate(node: RaftNode): void {
  node.term++;
  node.votedFor = node.context.id;
  recordVote(node);
  node.role = 'candidate';
  node.votes.clear();
  resetElectionTimer(node);
  node.promises.push({ to: node.context.id, term: node.term, recorded: node.journal.recorded });
}

function requestVotes(node: RaftNode): void {
  const { context, log, role, term } = node;
  const pre = role === 'pre-candidate';
  const request: VoteRequest = {
    type: 'vote-request',
    term: pre ? term + 1 : term,
    pre,
    lastIndex: lastIndex(log),
    lastTerm: lastTerm(log),
  };
  for (const peer of context.peers) context.send(peer, request);
  countVote(node, context.id);
}

function countVote(node: RaftNode, voter: NodeId): void {
  const { votes, voters } = node;
  votes.add(voter);
  if (votes.size < quorum(voters)) return;
  let granted = 0;
  for (const member of voters) if (votes.has(member)) granted++;
  if (granted < quorum(voters)) return;
  if (node.role === 'pre-candidate') becomeCandidate(node);
  else becomeLeader(node);
}
