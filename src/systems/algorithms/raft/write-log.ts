import type { Body, Entry } from './entry.ts';
import { lastIndex, truncateFrom } from './log.ts';
import { adoptMembers, recomputeMembers } from './members.ts';
import type { RaftNode } from './node.ts';
import { recordCut, recordEntry } from './storage/journal.ts';

/** Appends an entry to the log. It is durable once `journal.durableIndex` reaches its index. */
export function appendEntry(node: RaftNode, entry: Entry): void {
  node.log.entries.push(entry);
  recordEntry(node.journal, entry);
  adoptMembers(node, entry);
}

/** On the leader: appends a new entry in the current term. */
export function propose(node: RaftNode, body: Body): Entry {
  const entry: Entry = { index: lastIndex(node.log) + 1, term: node.term, body };
  appendEntry(node, entry);
  return entry;
}

/** Truncates the log from `index`. On disk, the next entry written at that index implies the truncation. */
export function truncateLog(node: RaftNode, index: number): void {
  truncateFrom(node.log, index);
  recordCut(node.journal, index);
  if (node.votersIndex >= index) recomputeMembers(node);
}
