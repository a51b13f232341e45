import type { NodeId } from '../../../core/faults/fault.ts';
import { applyCommitted } from './apply.ts';
import type { Entry } from './entry.ts';
import { firstOfTerm, lastIndex, termAt } from './log.ts';
import type { Append, Appended, Install } from './messages.ts';
import type { RaftNode } from './node.ts';
import { becomeFollower, enterTerm } from './role.ts';
import { saveSnapshot } from './snapshot.ts';
import { appendEntry, truncateLog } from './write-log.ts';

/** Handles AppendEntries (figure 3.1). New entries are acknowledged once they are on disk. */
export function onAppend(node: RaftNode, from: NodeId, message: Append): void {
  if (!acceptLeader(node, from, message.term)) return;
  const { log, journal } = node;
  const { prevIndex, prevTerm, entries, commit, round } = message;
  if (round > node.heardRound) node.heardRound = round;
  // Entries before the log's base are committed, so they match on every node.
  if (prevIndex > lastIndex(log) || (prevIndex >= log.baseIndex && termAt(log, prevIndex) !== prevTerm)) {
    rejectAppend(node, from, message);
    return;
  }
  const matched = prevIndex + entries.length;
  writeEntries(node, entries);
  if (node.bugs['truncate-committed'] && lastIndex(log) > matched) truncateLog(node, matched + 1);
  if (matched > node.matchedIndex) node.matchedIndex = matched;
  if (Math.min(commit, matched) > node.commitIndex) {
    node.commitIndex = Math.min(commit, matched);
    applyCommitted(node);
  }
  if (entries.length === 0 || matched <= journal.durableIndex) acknowledge(node, round);
}

/** Handles InstallSnapshot (figure 5.3). The snapshot is acknowledged once it is installed. */
export function onInstall(node: RaftNode, from: NodeId, { term, snapshot }: Install): void {
  if (!acceptLeader(node, from, term)) return;
  if (snapshot.index > node.commitIndex) {
    saveSnapshot(node, snapshot);
    return;
  }
  // This node has already committed every entry that the snapshot covers, so its log matches up to there.
  node.matchedIndex = Math.max(node.matchedIndex, snapshot.index);
  acknowledge(node, node.heardRound);
}

/** Acknowledges the entries that have become durable since the last acknowledgement. */
export function acknowledgeDurable(node: RaftNode): void {
  if (node.role !== 'follower' || node.leader === null) return;
  if (durableMatchIndex(node) > node.acknowledgedIndex) acknowledge(node, node.heardRound);
}

/** Accepts the sender as the leader of the current term. Returns false if its term is stale. */
function acceptLeader(node: RaftNode, from: NodeId, term: number): boolean {
  if (term < node.term) {
    node.context.send(from, appendResponse(node, false, 0, 0));
    return false;
  }
  if (term > node.term) enterTerm(node, term);
  if (node.role !== 'follower' || node.leader !== from) becomeFollower(node, from);
  node.leaderHeardAt = node.context.monotonic();
  node.quietSince = node.leaderHeardAt;
  return true;
}

/** Appends missing entries. Truncates the log only at a conflict: an entry with the same index and another term. */
function writeEntries(node: RaftNode, entries: readonly Entry[]): void {
  const { log } = node;
  for (const entry of entries) {
    if (entry.index <= log.baseIndex) continue;
    const term = termAt(log, entry.index);
    if (term === entry.term) continue;
    if (term !== -1) truncateLog(node, entry.index);
    appendEntry(node, entry);
  }
}

/** The last index up to which the log is durable and known to match the leader's. */
function durableMatchIndex({ matchedIndex, journal }: RaftNode): number {
  return Math.min(matchedIndex, journal.durableIndex);
}

function acknowledge(node: RaftNode, round: number): void {
  const index = durableMatchIndex(node);
  node.acknowledgedIndex = index;
  node.context.send(node.leader!, appendResponse(node, true, index, round));
}

function appendResponse({ term }: RaftNode, ok: boolean, index: number, round: number): Appended {
  return { type: 'appended', term, ok, index, conflictIndex: 0, conflictTerm: 0, round };
}

/** Rejects an AppendEntries with a conflict hint, so the leader need not back up one entry at a time (end of §3.5). */
function rejectAppend(node: RaftNode, from: NodeId, { prevIndex, round }: Append): void {
  const { log, term } = node;
  const last = lastIndex(log);
  const tooShort = prevIndex > last;
  node.context.send(from, {
    type: 'appended',
    term,
    ok: false,
    index: prevIndex,
    conflictIndex: tooShort ? last + 1 : firstOfTerm(log, prevIndex),
    conflictTerm: tooShort ? 0 : termAt(log, prevIndex),
    round,
  });
}
