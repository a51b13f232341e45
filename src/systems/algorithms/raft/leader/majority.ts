import type { NodeId } from '../../../../core/faults/fault.ts';
import type { Nanos } from '../../../../core/world/nanos.ts';
import { type Members, type Progress, quorum, type RaftNode } from '../node.ts';
import { Ranking } from './ranking.ts';

/** The members by the leader's latest configuration. */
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

/** Notes that more of another node's log is known to equal the leader's. */
export function raiseMatch(node: RaftNode, progress: Progress, index: number): void {
  const { followers, match } = membersOf(node);
  if (followers.has(progress)) match.raise(progress.match, index);
  progress.match = index;
}

/** Notes that another node has confirmed a later read round. */
export function raiseRound(node: RaftNode, progress: Progress, confirmed: number): void {
  const { followers, round } = membersOf(node);
  if (followers.has(progress)) round.raise(progress.round, confirmed);
  progress.round = confirmed;
}

/** The greatest index that a majority of the members has on disk, the leader included only as far as its own disk goes. */
export function quorumMatch(node: RaftNode): number {
  const members = membersOf(node);
  return quorumReached(members, members.match, node.journal.durableIndex);
}

/** The latest read round that a majority of the members has confirmed. */
export function quorumRound(node: RaftNode): number {
  const members = membersOf(node);
  return quorumReached(members, members.round, node.leadership!.round);
}

/** When the leader last heard a majority of the members, or of these nodes. */
export function quorumHeardAt(node: RaftNode, now: Nanos, voters = node.voters): Nanos {
  const { context, leadership } = node;
  // No `Ranking` here: times outgrow V8's small integers, and would turn its log indexes into floats too.
  const times = new Float64Array(voters.length);
  for (let i = 0; i < voters.length; i++) {
    const heardAt = voters[i] === context.id ? now : leadership!.progress.get(voters[i]!)?.heardAt;
    times[i] = heardAt ?? Number.NEGATIVE_INFINITY;
  }
  return times.sort()[voters.length - quorum(voters)] ?? Number.NEGATIVE_INFINITY;
}

/** The greatest number that a majority has reached: of followers alone, or of the leader, which has `own`, and one follower less. */
function quorumReached({ voters, isMember }: Members, followers: Ranking, own: number): number {
  const wanted = quorum(voters);
  const withoutLeader = followers.reachedBy(wanted);
  return isMember ? Math.max(withoutLeader, Math.min(own, followers.reachedBy(wanted - 1))) : withoutLeader;
}
