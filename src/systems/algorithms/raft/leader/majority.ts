import type { NodeId } from '../../../../core/faults/fault.ts';
import type { Nanos } from '../../../../core/world/nanos.ts';
import { type Members, type Progress, quorum, type RaftNode } from '../node.ts';
import { Ranking } from './ranking.ts';

/** The members in the leader's latest configuration. */
export function membersOf(node: RaftNode): Members {
  const leadership = node.leadership!;
  if (leadership.members?.voters !== node.voters) leadership.members = membersAmong(node, node.voters);
  return leadership.members;
}

function membersAmong({ context, leadership }: RaftNode, voters: readonly NodeId[]): Members {
  const followers = voters.flatMap((voter) => leadership!.progress.get(voter) ?? []);
  return {
    voters,
    isMember: voters.includes(context.id),
    followers: new Set(followers),
    match: new Ranking(followers.map(({ match }) => match)),
    round: new Ranking(followers.map(({ round }) => round)),
  };
}

/** Raises a follower's match index. */
export function raiseMatch(node: RaftNode, progress: Progress, index: number): void {
  const { followers, match } = membersOf(node);
  if (followers.has(progress)) match.raise(progress.match, index);
  progress.match = index;
}

/** Raises the read round that a follower has confirmed. */
export function raiseRound(node: RaftNode, progress: Progress, confirmed: number): void {
  const { followers, round } = membersOf(node);
  if (followers.has(progress)) round.raise(progress.round, confirmed);
  progress.round = confirmed;
}

/** The greatest index that a majority of the members has on disk. The leader counts only its durable entries. */
export function quorumMatch(node: RaftNode): number {
  const members = membersOf(node);
  return quorumReached(members, members.match, node.journal.durableIndex);
}

/** The latest read round that a majority of the members has confirmed. */
export function quorumRound(node: RaftNode): number {
  const members = membersOf(node);
  return quorumReached(members, members.round, node.leadership!.round);
}

/** The latest time by which the leader had heard from a majority of `voters`. */
export function quorumHeardAt(node: RaftNode, now: Nanos, voters = node.voters): Nanos {
  const { context, leadership } = node;
  // Do not use `Ranking` for times: they exceed V8's small integers, which would deoptimize it for log indexes too.
  const times = new Float64Array(voters.length);
  for (let i = 0; i < voters.length; i++) {
    const heardAt = voters[i] === context.id ? now : leadership!.progress.get(voters[i]!)?.heardAt;
    times[i] = heardAt ?? Number.NEGATIVE_INFINITY;
  }
  return times.sort()[voters.length - quorum(voters)] ?? Number.NEGATIVE_INFINITY;
}

/** The greatest value that a majority has reached. The leader's own value counts only if the leader is a member. */
function quorumReached({ voters, isMember }: Members, followers: Ranking, leaderValue: number): number {
  const quorumSize = quorum(voters);
  const withoutLeader = followers.reachedBy(quorumSize);
  return isMember
    ? Math.max(withoutLeader, Math.min(leaderValue, followers.reachedBy(quorumSize - 1)))
    : withoutLeader;
}
