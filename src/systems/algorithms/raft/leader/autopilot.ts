import type { NodeId } from '../../../../core/faults/fault.ts';
import type { Nanos } from '../../../../core/world/nanos.ts';
import type { Leadership, RaftNode } from '../node.ts';
import { MIN_MEMBERS } from '../settings.ts';
import { propose } from '../write-log.ts';
import { membersOf, quorumHeardAt } from './majority.ts';

/**
 * On the leader: removes a member that has long been silent or that an operator wants removed, or adds a node that is
 * reachable again and has caught up. It changes one server at a time, so that majorities of the old and the new
 * membership always overlap (Ongaro 2014, §4.1).
 */
export function proposeChange(node: RaftNode, now: Nanos): void {
  if (!mayChange(node, node.leadership!)) return;
  const voters = nextMembership(node, node.leadership!, now);
  if (voters === null) return;
  propose(node, { type: 'members', voters });
  node.context.trace({ members: voters, term: node.term });
}

/**
 * Whether a membership change may start. The previous change must be committed. An entry of the leader's own term must
 * be committed too, or else an earlier leader's change may still be pending unnoticed (Ongaro 2015, raft-dev, "bug in
 * single-server membership changes").
 */
function mayChange(node: RaftNode, leadership: Leadership): boolean {
  if (node.bugs['two-membership-changes']) return true;
  return node.votersIndex <= node.commitIndex && node.commitIndex >= leadership.firstIndex;
}

/** The next membership, or null when there is nothing to change. */
function nextMembership(node: RaftNode, { progress }: Leadership, now: Nanos): NodeId[] | null {
  const { voters, settings, commitIndex } = node;
  const { followers } = membersOf(node);
  for (const follower of progress.values()) {
    const { peer, heardAt, match } = follower;
    const silentFor = now - heardAt;
    const isMember = followers.has(follower);
    const isWanted = !node.unwanted.has(peer);
    if (isMember && (silentFor > settings['remove-after'] || !isWanted) && voters.length > MIN_MEMBERS) {
      const remaining = voters.filter((voter) => voter !== peer);
      if (canCommit(node, remaining, now)) return remaining;
    }
    if (!isMember && isWanted && silentFor < settings['election-timeout'] && match >= commitIndex)
      return [...voters, peer].sort();
  }
  return null;
}

/**
 * Whether a majority of `voters` is responsive. A membership takes effect as soon as it is appended, so without such a
 * majority it could be neither committed nor undone, even if the removed node came back.
 */
function canCommit(node: RaftNode, voters: readonly NodeId[], now: Nanos): boolean {
  if (node.bugs['two-membership-changes']) return true;
  return now - quorumHeardAt(node, now, voters) < node.settings['election-timeout'];
}
