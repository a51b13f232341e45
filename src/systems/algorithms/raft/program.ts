import type { NodeId } from '../../../core/faults/fault.ts';
import type { DiskError, NodeContext, NodeProgram, RequestId } from '../../../core/world/node-program.ts';
import type { Query } from '../shared/log-client.ts';
import { shownData } from '../shared/state-machine-data.ts';
import { applyCommitted } from './apply.ts';
import type { Bugs } from './bugs.ts';
import { onElectionTimer, onVote, onVoteRequest, sendDurableVotes } from './election.ts';
import { acknowledgeDurable, onAppend, onInstall } from './follower.ts';
import { advanceCommit } from './leader/commit.ts';
import { onHeartbeatTimer } from './leader/leadership.ts';
import { answerReads, confirmRounds } from './leader/read-index.ts';
import { onAppendResponse, replicate } from './leader/replication.ts';
import { lastIndex } from './log.ts';
import type { Appended, Message } from './messages.ts';
import type { RaftNode } from './node.ts';
import { onQuery } from './requests.ts';
import { enterTerm, resetElectionTimer } from './role.ts';
import type { Settings } from './settings.ts';
import { adoptSnapshot } from './snapshot.ts';
import { startNode } from './start.ts';
import { beginSync, endSync } from './storage/journal.ts';

/** A Raft server. It dispatches each event to its handler, then flushes new entries to the followers and the disk. */
export class RaftProgram implements NodeProgram<Message, Query> {
  readonly node: RaftNode;

  constructor(context: NodeContext<Message>, settings: Settings, bugs: Bugs) {
    this.node = startNode(context, settings, bugs);
  }

  onStart(): void {
    resetElectionTimer(this.node);
    this.flush();
  }

  onMessage(from: NodeId, message: Message): void {
    const { node } = this;
    switch (message.type) {
      case 'append':
        onAppend(node, from, message);
        break;
      case 'appended':
        this.onAppended(from, message);
        break;
      case 'vote-request':
        onVoteRequest(node, from, message);
        break;
      case 'vote':
        onVote(node, from, message);
        break;
      case 'install':
        onInstall(node, from, message);
        break;
    }
    this.flush();
  }

  onRequest(request: RequestId, query: Query): void {
    onQuery(this.node, request, query);
    this.flush();
  }

  onTimer(name: string): void {
    if (name === 'heartbeat') onHeartbeatTimer(this.node);
    else onElectionTimer(this.node);
    this.flush();
  }

  /** Requests a membership change, which the leader proposes at its next heartbeat. A leader never removes itself. */
  onMember(member: NodeId, isWanted: boolean): void {
    if (isWanted) this.node.unwanted.delete(member);
    else this.node.unwanted.add(member);
  }

  /** Crashes on a failed sync: the disk's contents are unknown, and a retry may falsely succeed (fsyncgate, 2018). */
  onSynced(_tag: string, error?: DiskError): void {
    if (error !== undefined) throw error;
    this.onDurable();
    this.flush();
  }

  leads(): boolean {
    return this.node.role === 'leader';
  }

  state() {
    const { role, leader, term, votedFor, log, commitIndex, voters, state } = this.node;
    const data = shownData(state.machine);
    return { role, leader, term, votedFor, lastIndex: lastIndex(log), commitIndex, voters, ...data };
  }

  private onAppended(from: NodeId, message: Appended): void {
    const { node } = this;
    if (message.term > node.term) enterTerm(node, message.term);
    if (message.term < node.term || node.leadership === null) return;
    if (onAppendResponse(node, from, message)) this.commit();
    confirmRounds(node);
  }

  private commit(): void {
    advanceCommit(this.node);
    applyCommitted(this.node);
    answerReads(this.node);
  }

  /** Completes the sync in flight, and continues the work that waited for it. */
  private onDurable(): void {
    const { node } = this;
    const { saving } = node.journal;
    if (endSync(node.journal) === 'publish') adoptSnapshot(node, saving!);
    if (node.leadership !== null) this.commit();
    else acknowledgeDurable(node);
  }

  /** Runs after each event: sends durable votes and new entries, and starts syncing new records. */
  private flush(): void {
    const { node } = this;
    const { journal, log } = node;
    sendDurableVotes(node);
    // While a sync is in flight, new entries accumulate and are later replicated as one batch.
    if (node.leadership !== null && journal.inFlight === null) replicate(node);
    while (beginSync(journal, log)) this.onDurable();
  }
}
