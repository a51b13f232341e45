import type { NodeId } from '../../../core/faults/fault.ts';
import type { Decision, Work } from '../shared/shards/transfers.ts';

/** A broadcast vote: either `node`'s own vote, or a no that another node cast on its behalf. */
export interface Vote {
  readonly txn: Work['txn'];
  readonly participants: readonly NodeId[];
  readonly node: NodeId;
  readonly vote: 'yes' | 'no';
}

/** The votes on one transaction that have been delivered to this node. */
export interface Tally {
  readonly yes: Set<NodeId>;
  decision: Decision | null;
  /** Whether this node itself has voted. */
  voted: boolean;
  /** The nodes on whose behalf this node has voted no. */
  readonly suspected: Set<NodeId>;
}

export function newTally(): Tally {
  return { yes: new Set(), decision: null, voted: false, suspected: new Set() };
}

/**
 * Counts a vote, and returns the decision if this vote settles it. Only the first vote for each node counts: a no after
 * that node's yes is a late suspicion (Kleppmann 2020, §7.1). Every node counts the same votes in the same order.
 */
export function count(tally: Tally, { participants, node, vote }: Vote): Decision | null {
  if (tally.decision !== null || tally.yes.has(node)) return null;
  if (vote === 'yes') tally.yes.add(node);
  if (vote === 'no') tally.decision = 'abort';
  else if (tally.yes.size === participants.length) tally.decision = 'commit';
  return tally.decision;
}
