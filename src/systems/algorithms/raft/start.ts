import type { NodeContext } from '../../../core/world/node-program.ts';
import type { Bugs } from './bugs.ts';
import { compactTo } from './log.ts';
import { recomputeMembers } from './members.ts';
import type { Message } from './messages.ts';
import type { RaftNode } from './node.ts';
import { decodeState, emptyState } from './replicated-state.ts';
import type { Settings } from './settings.ts';
import { newJournal } from './storage/journal.ts';
import { CorruptionError } from './storage/records.ts';
import { nothingRecovered, type Recovered, recover } from './storage/recovery.ts';

/** Creates a node from the state on its disk. Stops the node if that state is corrupt. */
export function startNode(context: NodeContext<Message>, settings: Settings, bugs: Bugs): RaftNode {
  const journal = newJournal(context.disk, bugs['log-not-fsynced']);
  const recovered = recoverOrStop(context);
  const { term, votedFor, log, snapshot } = recovered ?? nothingRecovered();
  const applied = snapshot?.index ?? 0;
  const node: RaftNode = {
    context,
    settings,
    bugs,
    journal,
    term,
    votedFor,
    log,
    snapshot,
    voters: [],
    votersIndex: 0,
    unwanted: new Set(),
    commitIndex: applied,
    appliedIndex: applied,
    state: snapshot === null ? emptyState() : decodeState(snapshot.state),
    role: 'follower',
    leader: null,
    leaderHeardAt: Number.NEGATIVE_INFINITY,
    quietSince: 0,
    electionTimeout: 0,
    votes: new Set(),
    promises: [],
    matchedIndex: 0,
    acknowledgedIndex: 0,
    heardRound: 0,
    leadership: null,
  };
  recomputeMembers(node);
  if (recovered !== null) {
    // The recovered data may be only in the page cache, and may be followed by a torn tail. Rewriting the log fixes
    // both, and the node acknowledges nothing until the rewrite is durable.
    compactTo(log, applied - (settings['snapshot-every'] >> 2));
    journal.term = term;
    journal.votedFor = votedFor;
    journal.recorded = 1;
    journal.next = 'rewrite';
  }
  return node;
}

/** Stops on corrupt records: the node may have lost votes or acknowledged entries, and needs an operator's repair. */
function recoverOrStop({ disk, stop }: NodeContext<Message>): Recovered | null {
  try {
    return recover(disk);
  } catch (error) {
    if (error instanceof CorruptionError) stop(error.message);
    throw error;
  }
}
