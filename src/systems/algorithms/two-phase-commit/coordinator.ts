import type { NodeId } from '../../../core/faults/fault.ts';
import type { Completion } from '../../../core/world/client.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { NodeContext, RequestId } from '../../../core/world/node-program.ts';
import type { OutputCommit } from '../shared/output-commit.ts';
import type { Balances } from '../shared/shards/shard.ts';
import type { Decision, Work } from '../shared/shards/transfers.ts';
import type { LogRecord, Message } from './messages.ts';

/** A transaction that this node coordinates. */
interface Transaction {
  readonly participants: readonly NodeId[];
  /** The transaction's work, client request and start time. Null if it was recovered after a restart. */
  readonly voting: { readonly work: Work; readonly request: RequestId; readonly since: Nanos } | null;
  readonly yes: Set<NodeId>;
  readonly balances: Record<string, number>;
  decision: Decision | null;
  /** Participants that have acknowledged the commit. */
  readonly done: Set<NodeId>;
}

export interface CommitOptions {
  readonly bugs: ReadonlySet<string>;
  /** Retransmission interval for unanswered messages. */
  readonly resend: Nanos;
  /** A vote that has not arrived after this time counts as a no. */
  readonly voteTimeout: Nanos;
  /** Whether an in-doubt participant also asks the other participants for the decision (cooperative termination). */
  readonly cooperative: boolean;
}

/** The prefix of the coordinator's timer names. */
export const COORDINATOR_TIMER = 'coordinate/';

/** Coordinates the transactions of a node's clients. Sections refer to Bernstein, Hadzilacos and Goodman 1987. */
export class Coordinator {
  private readonly context: NodeContext<Message>;
  private readonly output: OutputCommit<Message>;
  private readonly options: CommitOptions;
  private readonly transactions = new Map<Work['txn'], Transaction>();

  constructor(context: NodeContext<Message>, output: OutputCommit<Message>, options: CommitOptions) {
    this.context = context;
    this.output = output;
    this.options = options;
  }

  /** Asks every participant for its vote (§7.4, step 1). */
  begin(request: RequestId, work: Work): void {
    const { participants } = work;
    const voting = { work, request, since: this.context.monotonic() };
    this.transactions.set(work.txn, { ...newTransaction(participants), voting });
    this.sendRequests(work.txn);
  }

  /** After a restart: retransmits a commit decision until every participant acknowledges it (§7.4, recovery). */
  resume(txn: Work['txn'], participants: readonly NodeId[]): void {
    this.transactions.set(txn, { ...newTransaction(participants), voting: null, decision: 'commit' });
    this.sendRequests(txn);
  }

  onVote(from: NodeId, { txn, vote, balances }: Extract<Message, { type: 'vote' }>): void {
    const transaction = this.transactions.get(txn);
    if (transaction?.decision !== null) {
      this.onInquiry(from, txn);
      return;
    }
    if (vote === 'no') {
      this.abort(txn, transaction, { error: 'vote-no', rejection: 'decision' });
      return;
    }
    transaction.yes.add(from);
    Object.assign(transaction.balances, balances);
    if (transaction.yes.size === transaction.participants.length) this.commit(txn, transaction);
  }

  /** Answers an in-doubt participant. An unknown transaction was aborted (presumed abort; Mohan et al. 1986, §3). */
  onInquiry(from: NodeId, txn: Work['txn']): void {
    const transaction = this.transactions.get(txn);
    const decision = transaction === undefined ? 'abort' : transaction.decision;
    if (decision !== null) this.output.send(from, { type: 'decision', txn, decision });
  }

  onDone(from: NodeId, txn: Work['txn']): void {
    const transaction = this.transactions.get(txn);
    if (transaction?.decision !== 'commit') return;
    transaction.done.add(from);
    if (transaction.done.size < transaction.participants.length) return;
    this.transactions.delete(txn);
    this.output.record({ what: 'end', txn } satisfies LogRecord);
  }

  onTimer(name: string): void {
    const txn = [...this.transactions.keys()].find((id) => timerOf(id) === name);
    if (txn === undefined) return;
    const transaction = this.transactions.get(txn)!;
    const { voting, decision } = transaction;
    const timedOut = voting !== null && this.context.monotonic() - voting.since >= this.options.voteTimeout;
    // Until it has all votes, the coordinator may abort unilaterally (§7.4, timeout actions).
    if (decision === null && timedOut) this.abort(txn, transaction, { error: 'no-vote' });
    else this.sendRequests(txn);
  }

  /** Sends the vote request, or the decision, to every participant that has not responded to it. */
  private sendRequests(txn: Work['txn']): void {
    const { participants, voting, decision, yes, done } = this.transactions.get(txn)!;
    const message: Message =
      decision === null ? { type: 'vote-request', work: voting!.work } : { type: 'decision', txn, decision };
    const answered = decision === null ? yes : done;
    for (const node of participants) if (!answered.has(node)) this.output.send(node, message);
    this.context.setTimer(timerOf(txn), this.options.resend);
  }

  /** Commits after a unanimous yes. The commit point is when the decision reaches the disk (§7.4, step 3). */
  private commit(txn: Work['txn'], transaction: Transaction): void {
    const { participants, balances, voting } = transaction;
    transaction.decision = 'commit';
    // The bug: without this record, a restarted coordinator presumes that it aborted.
    if (!this.options.bugs.has('coordinator-forgets-decision'))
      this.output.record({
        what: 'decided',
        txn,
        time: this.context.wallClock(),
        participants,
      } satisfies LogRecord);
    const { work, request } = voting!;
    this.output.reply(request, { type: 'ok', ...(work.f === 'read' ? { value: sorted(balances) } : {}) });
    this.sendRequests(txn);
  }

  /** Aborts without a log record: under presumed abort, a later inquiry gets the same answer. */
  private abort(
    txn: Work['txn'],
    { participants, voting }: Transaction,
    reason: Pick<Completion, 'error' | 'rejection'>,
  ): void {
    this.transactions.delete(txn);
    this.context.cancelTimer(timerOf(txn));
    for (const node of participants) this.output.send(node, { type: 'decision', txn, decision: 'abort' });
    this.output.reply(voting!.request, { type: 'fail', ...reason });
  }
}

function newTransaction(participants: readonly NodeId[]): Omit<Transaction, 'voting'> {
  return { participants, yes: new Set(), balances: {}, decision: null, done: new Set() };
}

function timerOf(txn: Work['txn']): string {
  return `${COORDINATOR_TIMER}${txn}`;
}

function sorted(balances: Balances): Balances {
  return Object.fromEntries(Object.entries(balances).sort(([a], [b]) => (a < b ? -1 : 1)));
}
