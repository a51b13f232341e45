import { termAt } from '../log.ts';
import type { RaftNode } from '../node.ts';
import { quorumMatch } from './majority.ts';

/** On the leader: commits the entries that a majority has on disk. The leader counts only its durable entries (§3.5). */
export function advanceCommit(node: RaftNode): void {
  const index = quorumMatch(node);
  if (index <= node.commitIndex) return;
  // An entry of an earlier term is committed only indirectly, by a later entry of the current term (§3.6.2, figure 3.7).
  if (termAt(node.log, index) !== node.term && !node.bugs['commit-earlier-term']) return;
  node.commitIndex = index;
}
