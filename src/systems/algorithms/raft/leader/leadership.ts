import { NOOP } from '../entry.ts';
import { lastIndex } from '../log.ts';
import type { Progress, RaftNode } from '../node.ts';
import { becomeFollower } from '../role.ts';
import { propose } from '../write-log.ts';
import { proposeChange } from './autopilot.ts';
import { quorumHeardAt } from './majority.ts';
import { sendHeartbeats } from './replication.ts';

/** Becomes the leader of the current term (figure 3.1, rules for leaders). */
export function becomeLeader(node: RaftNode): void {
  const { context, log, bugs } = node;
  node.role = 'leader';
  node.leader = context.id;
  const now = context.monotonic();
  const next = lastIndex(log) + 1;
  const progress = context.peers.map(
    (peer): Progress => ({
      peer,
      mode: 'replicate',
      next,
      match: 0,
      round: 0,
      heardAt: now,
      installSentAt: Number.NEGATIVE_INFINITY,
    }),
  );
  // The bug: a leader that commits entries of earlier terms by counting replicas also skips the no-op.
  const firstIndex = bugs['commit-earlier-term'] ? next - 1 : propose(node, NOOP).index;
  node.leadership = {
    firstIndex,
    progress: new Map(progress.map((p) => [p.peer, p])),
    pending: new Map(),
    members: null,
    replicated: 0,
    reads: [],
    round: 0,
    confirmedRound: 0,
  };
  context.trace({ role: 'leader', term: node.term });
  onHeartbeatTimer(node);
}

/** Sends heartbeats and proposes membership changes. Steps down if no majority has responded for too long (§6.2). */
export function onHeartbeatTimer(node: RaftNode): void {
  if (node.leadership === null) return;
  const { context, settings } = node;
  const now = context.monotonic();
  const removed = !node.voters.includes(context.id) && node.votersIndex <= node.commitIndex;
  if (removed || now - quorumHeardAt(node, now) > settings['step-down-after']) {
    becomeFollower(node, null);
    return;
  }
  proposeChange(node, now);
  sendHeartbeats(node);
  context.setTimer('heartbeat', settings.heartbeat);
}
