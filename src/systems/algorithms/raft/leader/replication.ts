import type { NodeId } from '../../../../core/faults/fault.ts';
import { MILLISECOND } from '../../../../core/world/nanos.ts';
import type { Entry } from '../entry.ts';
import { entriesFrom, lastIndex, lastOfTerm, termAt } from '../log.ts';
import type { Append, Appended } from '../messages.ts';
import type { Progress, RaftNode } from '../node.ts';
import { raiseMatch, raiseRound } from './majority.ts';

/** Maximum number of entries in one message. */
const BATCH = 64;
/** Maximum number of unacknowledged entries per follower. */
const WINDOW = 256;
/** Retransmission interval for an unacknowledged snapshot. */
const INSTALL_RETRY = 500 * MILLISECOND;

/** The value of `Leadership.replicated` when a follower may be able to receive more entries now. */
const MORE_TO_SEND = -1;

const NO_ENTRIES: readonly Entry[] = [];

/** Sends missing entries to every follower whose window has room. */
export function replicate(node: RaftNode): void {
  const leadership = node.leadership!;
  // This runs after every event, and usually there is nothing to send.
  if (leadership.replicated === lastIndex(node.log)) return;
  leadership.replicated = lastIndex(node.log);
  let message: Append | null = null;
  for (const progress of leadership.progress.values()) {
    if (canSendMore(node, progress)) message = sendAppend(node, progress, message);
    if (canSendMore(node, progress)) leadership.replicated = MORE_TO_SEND;
  }
}

/** Sends every follower a heartbeat, which includes any entries that it lacks (figure 3.1, rules for leaders). */
export function sendHeartbeats(node: RaftNode): void {
  let message: Append | null = null;
  for (const progress of node.leadership!.progress.values()) message = sendAppend(node, progress, message);
  node.leadership!.replicated = MORE_TO_SEND;
}

function canSendMore(node: RaftNode, progress: Progress): boolean {
  return progress.mode === 'replicate' && progress.next <= lastIndex(node.log) && hasRoom(progress);
}

function hasRoom({ next, match }: Progress): boolean {
  return next - match <= WINDOW;
}

/**
 * Sends one AppendEntries, or the snapshot. `previous` is the message just sent to another follower, and is reused if
 * this follower is at the same index. Returns the message to reuse for the next follower.
 */
function sendAppend(node: RaftNode, progress: Progress, previous: Append | null): Append | null {
  if (progress.next <= node.log.baseIndex) progress.mode = 'install';
  if (progress.mode === 'install') {
    sendSnapshot(node, progress);
    return previous;
  }
  const prevIndex = progress.next - 1;
  const room = hasRoom(progress);
  const message =
    room && previous?.prevIndex === prevIndex ? previous : appendAfter(node, prevIndex, room ? BATCH : 0);
  node.context.send(progress.peer, message);
  // Advance optimistically: the next consistency check detects a lost message (§10.2.2).
  if (progress.mode === 'replicate') progress.next += message.entries.length;
  return room ? message : previous;
}

function appendAfter(node: RaftNode, prevIndex: number, limit: number): Append {
  const { term, log, commitIndex, leadership } = node;
  const entries =
    limit === 0 || prevIndex === lastIndex(log) ? NO_ENTRIES : entriesFrom(log, prevIndex + 1, limit);
  return {
    type: 'append',
    term,
    prevIndex,
    prevTerm: termAt(log, prevIndex),
    entries,
    commit: commitIndex,
    round: leadership!.round,
  };
}

/** Sends the snapshot, or only a heartbeat if the snapshot was sent recently (§5.2). */
function sendSnapshot(node: RaftNode, progress: Progress): void {
  const { context, term, log, snapshot } = node;
  const now = context.monotonic();
  if (now - progress.installSentAt < INSTALL_RETRY) {
    context.send(progress.peer, appendAfter(node, log.baseIndex, 0));
    return;
  }
  progress.installSentAt = now;
  context.send(progress.peer, { type: 'install', term, snapshot: snapshot! });
}

/**
 * Handles a follower's response to an AppendEntries or a snapshot, and sends it the entries that it still lacks.
 * Returns true if its match index advanced.
 */
export function onAppendResponse(node: RaftNode, from: NodeId, message: Appended): boolean {
  const progress = node.leadership!.progress.get(from)!;
  progress.heardAt = node.context.monotonic();
  if (message.round > progress.round) raiseRound(node, progress, message.round);
  const { match } = progress;
  if (message.ok) onAccepted(node, progress, message.index);
  else if (!node.bugs['never-resends']) onRejected(node, progress, message);
  if (canSendMore(node, progress)) node.leadership!.replicated = MORE_TO_SEND;
  return progress.match > match;
}

function onAccepted(node: RaftNode, progress: Progress, index: number): void {
  if (index > progress.match) raiseMatch(node, progress, index);
  if (index >= progress.next) progress.next = index + 1;
  // The durable log may lag behind the sent entries, so a probe or install ends only once the follower catches up.
  if (progress.mode !== 'replicate' && progress.match + 1 >= progress.next) progress.mode = 'replicate';
  if (canSendMore(node, progress)) sendAppend(node, progress, null);
}

/** Handles a rejected AppendEntries: backs up by a whole term at a time (the optimization at the end of §3.5). */
function onRejected(node: RaftNode, progress: Progress, message: Appended): void {
  const { index, conflictIndex, conflictTerm } = message;
  if (progress.mode === 'install' || index <= progress.match) return;
  if (progress.mode === 'probe' && index !== progress.next - 1) return;
  const lastOfConflictTerm = conflictTerm === 0 ? 0 : lastOfTerm(node.log, conflictTerm);
  const next = lastOfConflictTerm > 0 && lastOfConflictTerm < index ? lastOfConflictTerm + 1 : conflictIndex;
  progress.next = Math.max(progress.match + 1, Math.min(next, index));
  progress.mode = 'probe';
  sendAppend(node, progress, null);
}
