import { claimsLinearizability } from './claims-linearizability.ts';

/** The membership changes that a system permits. Momus never makes a change that these fields rule out. */
export interface MemberRules {
  /**
   * Whether a change may start while other changes are pending. Default: only if a test sets the nemesis's parameter
   * `overlap`, which the general campaign does not.
   */
  readonly overlapping?: boolean | undefined;
  /**
   * Whether a removed node may keep running with its data, where clients still reach it. Default: only if the system
   * guarantees linearizability or strict serializability.
   */
  readonly keepsRunning?: boolean | undefined;
  /** Whether the current leader may be removed. Default: true. */
  readonly removesLeader?: boolean | undefined;
  /**
   * The fewest members that a removal may leave. Default: 2, except that an isolated leader, which must not succeed,
   * is asked to remove all its peers.
   */
  readonly minMembers?: number | undefined;
}

/**
 * The size to which a cluster of `nodes` may shrink. The default is 2, because a single member loses its quorum when it adds
 * a node that has not started yet.
 */
export function minMembersOf({ minMembers }: MemberRules, nodes: number): number {
  return Math.max(1, minMembers ?? Math.min(2, nodes - 1));
}

/** Returns a system's rules, with the default that depends on its safety guarantees. */
export function memberRulesOf(rules: MemberRules, guarantees: readonly string[]): MemberRules {
  // Such a system must also be safe between a removal and the stop, which may take any time.
  const isLinearizable = claimsLinearizability(guarantees);
  const { overlapping, keepsRunning = isLinearizable, removesLeader, minMembers } = rules;
  return { overlapping, keepsRunning, removesLeader, minMembers };
}
