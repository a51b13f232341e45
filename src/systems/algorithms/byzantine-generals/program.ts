import type { NodeId } from '../../../core/faults/fault.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { NodeContext, NodeProgram, RequestId } from '../../../core/world/node-program.ts';
import type { Query } from '../shared/request-client.ts';
import type { Algorithm, Council, LieutenantState } from './council.ts';
import { isOrder, type Order } from './order.ts';

interface PendingOrder {
  readonly request: RequestId;
  readonly order: Order;
}

/**
 * A general. The system is synchronous: a shared clock divides time into rounds, and a message arrives in the round in
 * which it was sent. A council is one instance of the agreement protocol. It lasts `algorithm.rounds` rounds, and the
 * generals take turns as its commander.
 */
export class General<M> implements NodeProgram<M, Query> {
  private readonly context: NodeContext<M>;
  private readonly algorithm: Algorithm<M>;
  private readonly roundLength: Nanos;
  private readonly generals: readonly NodeId[];
  /** Client orders that wait for this general's turn as commander. */
  private readonly orders: PendingOrder[] = [];
  private readonly decisions: (readonly [council: number, decision: Order])[] = [];
  private council!: Council;
  private deliberation!: LieutenantState<M>;
  private hasReceivedOrder = false;
  /** The order that this general gave as commander of the current council, or null. */
  private commanding: PendingOrder | null = null;

  constructor(context: NodeContext<M>, algorithm: Algorithm<M>, roundLength: Nanos) {
    this.context = context;
    this.algorithm = algorithm;
    this.roundLength = roundLength;
    this.generals = [context.id, ...context.peers].sort();
  }

  onStart(): void {
    this.startCouncil(this.now().council);
    this.scheduleNextRound();
  }

  /** A `command` request carries an order, and returns the council and its decision. A `log` request returns the decisions so far. */
  onRequest(request: RequestId, { f, value }: Query): void {
    if (f === 'log') this.context.reply(request, { type: 'ok', value: this.decisions.slice() });
    else if (isOrder(value)) this.orders.push({ request, order: value });
    else this.context.reply(request, { type: 'fail', error: 'no-order' });
  }

  onMessage(from: NodeId, message: M): void {
    const { council, round } = this.now();
    // A late message counts as not sent (assumption A3 of Lamport, Shostak and Pease 1982: a missing message can be detected).
    if (council !== this.council.number || this.algorithm.councilOf(message) !== council) return;
    if (this.deliberation.receive(from, message, round)) this.hasReceivedOrder = true;
  }

  onTimer(): void {
    const { council, round } = this.now();
    if (council !== this.council.number) {
      this.finishCouncil();
      this.startCouncil(council);
      if (round === 0) this.sendOrder();
    } else {
      for (const [to, message] of this.deliberation.messagesToSend(round)) this.context.send(to, message);
    }
    this.scheduleNextRound();
  }

  private sendOrder(): void {
    const { council, context, algorithm } = this;
    if (council.commander !== context.id) return;
    this.commanding = this.orders.shift() ?? null;
    if (this.commanding === null) return;
    const message = algorithm.command(council, this.commanding.order);
    for (const peer of context.peers) context.send(peer, message);
  }

  private finishCouncil(): void {
    const { number } = this.council;
    if (this.commanding !== null) {
      const { request, order } = this.commanding;
      this.decisions.push([number, order]);
      this.context.reply(request, { type: 'ok', value: { council: number, decision: order } });
    } else if (this.hasReceivedOrder) {
      this.decisions.push([number, this.deliberation.decide()]);
    }
  }

  private startCouncil(number: number): void {
    const { generals, context, algorithm } = this;
    this.council = { number, commander: generals[number % generals.length]!, generals };
    this.deliberation = algorithm.deliberation(this.council, context.id);
    this.hasReceivedOrder = false;
    this.commanding = null;
  }

  private now(): { council: number; round: number } {
    const rounds = Math.floor(this.context.wallClock() / this.roundLength);
    const council = Math.floor(rounds / this.algorithm.rounds);
    return { council, round: rounds - council * this.algorithm.rounds };
  }

  private scheduleNextRound(): void {
    this.context.setTimer('round', this.roundLength - (this.context.wallClock() % this.roundLength));
  }
}
