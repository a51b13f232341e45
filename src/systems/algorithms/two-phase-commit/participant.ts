import type { NodeId } from '../../../core/faults/fault.ts';
import type { NodeContext } from '../../../core/world/node-program.ts';
import type { OutputCommit } from '../shared/output-commit.ts';
import { Shard } from '../shared/shards/shard.ts';
import type { Decision, Work } from '../shared/shards/transfers.ts';
import type { CommitOptions } from './coordinator.ts';
import type { LogRecord, Message } from './messages.ts';

/** A transaction that this node has voted on. */
type Vote =
  | { readonly vote: 'no' }
  | {
      readonly vote: 'yes';
      readonly work: Work;
      readonly coordinator: NodeId;
      /** Null while the transaction is in doubt, during which it keeps its locks. */
      decision: Decision | null;
    };

/**
 * The participant role of a node: it votes on the transactions that touch its shard. Sections refer to Bernstein,
 * Hadzilacos and Goodman 1987.
 */
export class Participant {
  private readonly context: NodeContext<Message>;
  private readonly output: OutputCommit<Message>;
  private readonly options: CommitOptions;
  private readonly shard: Shard;
  private readonly votes = new Map<Work['txn'], Vote>();
  /** Called for every vote and decision. */
  private readonly onRecord: (record: LogRecord) => void;

  constructor(
    context: NodeContext<Message>,
    output: OutputCommit<Message>,
    options: CommitOptions,
    onRecord: (record: LogRecord) => void,
  ) {
    this.context = context;
    this.output = output;
    this.options = options;
    this.shard = new Shard(context.id);
    this.onRecord = onRecord;
  }

  /** Replays a logged vote or decision. Transactions that are in doubt get their locks back. */
  restore(record: LogRecord): void {
    if (record.what === 'no') this.votes.set(record.txn, { vote: 'no' });
    if (record.what === 'yes')
      this.votes.set(record.txn, this.restorePrepared(record.work, record.coordinator));
    if (record.what === 'commit' || record.what === 'abort') this.applyDecision(record.txn, record.what);
  }

  /** After a restart: schedules an inquiry for each transaction that is in doubt. */
  resume(): void {
    for (const [txn, vote] of this.votes) if (isInDoubt(vote)) this.scheduleInquiry(txn);
  }

  /** Votes once. A yes guarantees that this node can commit, and forbids a unilateral abort (§7.4, step 2). */
  onVoteRequest(coordinator: NodeId, work: Work): void {
    const { txn } = work;
    const previous = this.votes.get(txn);
    if (previous !== undefined) {
      if (previous.vote === 'no') this.output.send(coordinator, { type: 'vote', txn, vote: 'no' });
      else if (previous.decision === null) this.sendYes(coordinator, work);
      return;
    }
    if (!this.shard.prepare(work)) {
      this.voteNo(txn);
      this.output.send(coordinator, { type: 'vote', txn, vote: 'no' });
      return;
    }
    this.votes.set(txn, { vote: 'yes', work, coordinator, decision: null });
    const record: LogRecord = { what: 'yes', txn, time: this.context.wallClock(), work, coordinator };
    // The bug: if a crash loses the yes vote, the other nodes commit a transaction that this node has forgotten.
    this.log(record, !this.options.bugs.has('participant-forgets-yes'));
    this.sendYes(coordinator, work);
    this.scheduleInquiry(txn);
  }

  onDecision(from: NodeId, txn: Work['txn'], decision: Decision): void {
    const vote = this.votes.get(txn);
    if (vote !== undefined && isInDoubt(vote)) this.decide(txn, decision);
    if (decision === 'commit') this.output.send(from, { type: 'done', txn });
  }

  /** Handles a timeout while in doubt: the only safe action is to ask for the decision (§7.4, timeout actions). */
  onTimer(txn: string): void {
    const entry = [...this.votes].find(([id]) => String(id) === txn);
    if (entry === undefined || !isInDoubt(entry[1])) return;
    const [name, { coordinator, work }] = entry;
    // The bug: the coordinator may have counted this node's yes, and already committed.
    if (this.options.bugs.has('aborts-after-yes')) {
      this.decide(name, 'abort');
      return;
    }
    this.scheduleInquiry(name);
    const recipients = this.options.cooperative
      ? new Set([coordinator, ...work.participants])
      : [coordinator];
    for (const node of recipients)
      if (node !== this.context.id || node === coordinator)
        this.output.send(node, { type: 'inquiry', txn: name, coordinator });
  }

  /** Answers another participant that is in doubt (§7.4, cooperative termination protocol). */
  onInquiry(from: NodeId, txn: Work['txn']): void {
    const vote = this.votes.get(txn);
    // A node that has not voted can still vote no, which decides the transaction.
    if (vote === undefined) this.voteNo(txn);
    const decision = vote === undefined || vote.vote === 'no' ? 'abort' : vote.decision;
    if (decision !== null) this.output.send(from, { type: 'decision', txn, decision });
  }

  private sendYes(coordinator: NodeId, work: Work): void {
    const { txn } = work;
    const readResult = work.f === 'read' ? { balances: this.shard.read(work) } : {};
    this.output.send(coordinator, { type: 'vote', txn, vote: 'yes', ...readResult });
  }

  private voteNo(txn: Work['txn']): void {
    this.votes.set(txn, { vote: 'no' });
    this.log({ what: 'no', txn, time: this.context.wallClock() });
  }

  private decide(txn: Work['txn'], decision: Decision): void {
    this.log({ what: decision, txn, time: this.context.wallClock() });
    this.applyDecision(txn, decision);
    this.context.cancelTimer(String(txn));
  }

  private applyDecision(txn: Work['txn'], decision: Decision): void {
    const vote = this.votes.get(txn);
    if (vote?.vote === 'yes') vote.decision = decision;
    if (decision === 'commit') this.shard.commit(txn);
    else this.shard.abort(txn);
  }

  private restorePrepared(work: Work, coordinator: NodeId): Vote {
    this.shard.prepare(work);
    return { vote: 'yes', work, coordinator, decision: null };
  }

  private log(record: LogRecord, persist = true): void {
    this.onRecord(record);
    if (persist) this.output.record(record);
  }

  private scheduleInquiry(txn: Work['txn']): void {
    this.context.setTimer(String(txn), this.options.resend);
  }
}

function isInDoubt(vote: Vote): vote is Extract<Vote, { vote: 'yes' }> {
  return vote.vote === 'yes' && vote.decision === null;
}
