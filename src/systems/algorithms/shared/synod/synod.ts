import type { NodeId } from '../../../../core/faults/fault.ts';
import { MILLISECOND, type Nanos } from '../../../../core/world/nanos.ts';
import type { NodeContext } from '../../../../core/world/node-program.ts';
import type { OutputCommit } from '../output-commit.ts';
import { type Acceptor, accept, newAcceptor, type Proposal, promise } from './acceptor.ts';
import { type Ballot, isSame } from './ballot.ts';
import { begin, newProposer, notePromise, type Proposer, propose } from './proposer.ts';

/** Messages between nodes. `key` names the consensus instance. */
export type SynodMessage =
  | { readonly type: 'prepare'; readonly key: string; readonly ballot: Ballot }
  | {
      readonly type: 'promise';
      readonly key: string;
      readonly ballot: Ballot;
      readonly accepted: Proposal | null;
    }
  | { readonly type: 'accept'; readonly key: string; readonly ballot: Ballot; readonly value: unknown }
  | { readonly type: 'accepted'; readonly key: string; readonly ballot: Ballot }
  /** The sender has promised a higher ballot. Not needed for safety, but it saves waiting for a timeout. */
  | {
      readonly type: 'refused';
      readonly key: string;
      readonly ballot: Ballot;
      readonly promised: Ballot;
    };

/** An acceptor's state on disk. A later record for a key replaces an earlier one. */
export interface SynodRecord extends Readonly<Acceptor> {
  readonly key: string;
}

export interface SynodOptions {
  readonly bugs: ReadonlySet<string>;
  /** Retransmission interval for unanswered messages, in ns. */
  readonly resend: Nanos;
  /** Called once for each decision that this node reaches as a proposer. */
  readonly decided: (key: string, value: unknown) => void;
}

/** The node's record file and message output, which the Synod may share with other protocols. */
type Output = Pick<OutputCommit<SynodMessage>, 'send' | 'record'>;

/** The maximum backoff after the first failed ballot. It doubles with each further failure. */
const FIRST_BACKOFF = 10 * MILLISECOND;
const MAX_DOUBLINGS = 7;

/**
 * The single-decree Synod (Lamport, The Part-Time Parliament, 1998, §2; Paxos Made Simple, 2001, §2), once for each key.
 * Each node is acceptor, proposer and learner. A learner finds out a decision by proposing a value itself (Lamport 2001,
 * end of §2.3).
 */
export class Synod {
  private readonly context: NodeContext<SynodMessage>;
  private readonly output: Output;
  private readonly options: SynodOptions;
  private readonly majority: number;
  private readonly acceptors = new Map<string, Acceptor>();
  private readonly proposers = new Map<string, Proposer>();

  constructor(context: NodeContext<SynodMessage>, output: Output, options: SynodOptions) {
    this.context = context;
    this.output = output;
    this.options = options;
    const half = Math.floor((context.peers.length + 1) / 2);
    // The bug: two sets of half the nodes need not intersect.
    this.majority = options.bugs.has('majority-of-half') ? half : half + 1;
  }

  restore({ key, promised, accepted }: SynodRecord): void {
    this.acceptors.set(key, { promised, accepted });
  }

  records(): SynodRecord[] {
    return [...this.acceptors].map(([key, acceptor]) => ({ key, ...acceptor }));
  }

  /** Proposes `value` for the key. A different value may be decided. */
  propose(key: string, value: unknown): void {
    if (this.proposers.has(key)) return;
    const proposer = newProposer(value);
    this.proposers.set(key, proposer);
    this.beginBallot(key, proposer);
  }

  onMessage(from: NodeId, message: SynodMessage): void {
    const { key, ballot } = message;
    switch (message.type) {
      case 'prepare':
        this.onPrepare(from, key, ballot);
        return;
      case 'accept':
        this.onAccept(from, key, { ballot, value: message.value });
        return;
    }
    const proposer = this.proposers.get(key);
    if (proposer === undefined || !isSame(proposer.ballot, ballot)) return;
    if (message.type === 'refused') this.onRejected(key, proposer, message.promised);
    else if (message.type === 'promise' && proposer.phase === 'prepare') {
      notePromise(proposer, from, message.accepted);
      if (proposer.answered.size < this.majority) return;
      propose(proposer, this.options.bugs);
      this.sendRequests(key, proposer);
    } else if (message.type === 'accepted' && proposer.phase === 'accept') {
      proposer.answered.add(from);
      if (proposer.answered.size >= this.majority) this.decide(key, proposer.value);
    }
  }

  /** Each timer is named after its key. */
  onTimer(key: string): void {
    const proposer = this.proposers.get(key);
    if (proposer === undefined) return;
    if (proposer.outbid) this.beginBallot(key, proposer);
    else this.sendRequests(key, proposer);
  }

  private beginBallot(key: string, proposer: Proposer): void {
    // The node's own promise is durable before any prepare is sent, so it never reuses the ballot after a restart
    // (Lamport 1998, §2.3: lastTried is kept in the ledger).
    const round = Math.max(this.acceptor(key).promised.round, proposer.highestRoundSeen) + 1;
    begin(proposer, { round, node: this.context.id });
    this.sendRequests(key, proposer);
  }

  /** Sends the current phase's request to every node that has not responded, starting with this node. */
  private sendRequests(key: string, { phase, ballot, value, answered, outbid }: Proposer): void {
    if (!outbid && !this.options.bugs.has('asks-once')) this.context.setTimer(key, this.options.resend);
    const request: SynodMessage =
      phase === 'prepare' ? { type: 'prepare', key, ballot } : { type: 'accept', key, ballot, value };
    for (const node of [this.context.id, ...this.context.peers])
      if (!answered.has(node)) this.output.send(node, request);
  }

  private onPrepare(from: NodeId, key: string, ballot: Ballot): void {
    const acceptor = this.acceptor(key);
    if (!promise(acceptor, ballot)) {
      this.output.send(from, { type: 'refused', key, ballot, promised: acceptor.promised });
      return;
    }
    // A promise must survive a crash, so it is persisted before the response is sent.
    if (!this.options.bugs.has('promise-not-persisted')) this.save(key, acceptor);
    this.output.send(from, { type: 'promise', key, ballot, accepted: acceptor.accepted });
  }

  private onAccept(from: NodeId, key: string, proposal: Proposal): void {
    const acceptor = this.acceptor(key);
    const { ballot } = proposal;
    if (!accept(acceptor, proposal, this.options.bugs)) {
      this.output.send(from, { type: 'refused', key, ballot, promised: acceptor.promised });
      return;
    }
    this.save(key, acceptor);
    this.output.send(from, { type: 'accepted', key, ballot });
  }

  /**
   * Handles a rejection. The other acceptors may still make this ballot succeed. If not, the next ballot starts after a
   * random exponential backoff, which keeps two proposers from outbidding each other for ever.
   */
  private onRejected(key: string, proposer: Proposer, promised: Ballot): void {
    proposer.highestRoundSeen = Math.max(proposer.highestRoundSeen, promised.round);
    if (proposer.outbid) return;
    proposer.outbid = true;
    const maxBackoff = FIRST_BACKOFF * 2 ** Math.min(proposer.failures++, MAX_DOUBLINGS);
    this.context.setTimer(key, this.context.random.int(maxBackoff));
  }

  /** Reports the decision, once a majority has accepted the proposal. */
  private decide(key: string, value: unknown): void {
    this.proposers.delete(key);
    this.context.cancelTimer(key);
    this.options.decided(key, value);
  }

  private save(key: string, { promised, accepted }: Acceptor): void {
    this.output.record({ key, promised, accepted } satisfies SynodRecord);
  }

  private acceptor(key: string): Acceptor {
    let acceptor = this.acceptors.get(key);
    if (acceptor === undefined) {
      acceptor = newAcceptor();
      this.acceptors.set(key, acceptor);
    }
    return acceptor;
  }
}
