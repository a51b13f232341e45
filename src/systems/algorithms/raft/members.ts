import type { NodeId } from '../../../core/faults/fault.ts';
import type { Entry } from './entry.ts';
import { entryAt, lastIndex } from './log.ts';
import type { RaftNode } from './node.ts';

/** Adopts the configuration in `entry`, if any. It takes effect as soon as it is in the log (Ongaro 2014, §4.1). */
export function adoptMembers(node: RaftNode, { index, body }: Entry): void {
  if (body.type !== 'members') return;
  node.voters = body.voters;
  node.votersIndex = index;
}

/** Reverts to the latest remaining configuration, after entries were truncated or replaced by a snapshot. */
export function recomputeMembers(node: RaftNode): void {
  const { voters, index } = membersAsOf(node, lastIndex(node.log));
  node.voters = voters;
  node.votersIndex = index;
}

/** The configuration in effect at `index` (which must not precede the snapshot), and the index that established it. */
export function membersAsOf(node: RaftNode, index: number): { voters: readonly NodeId[]; index: number } {
  const { log, snapshot, context } = node;
  for (let i = index; i > log.baseIndex; i--) {
    const { body } = entryAt(log, i);
    if (body.type === 'members') return { voters: body.voters, index: i };
  }
  if (snapshot !== null) return { voters: snapshot.voters, index: snapshot.index };
  // A cluster begins with all of its nodes.
  return { voters: [context.id, ...context.peers].sort(), index: 0 };
}
