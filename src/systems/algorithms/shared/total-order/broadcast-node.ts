import type { NodeId } from '../../../../core/faults/fault.ts';
import type { Nanos } from '../../../../core/world/nanos.ts';
import type { NodeContext, NodeProgram, RequestId } from '../../../../core/world/node-program.ts';
import { DeliveryLog } from '../broadcast/delivery-log.ts';
import type { Message, Payload } from '../broadcast/message.ts';
import type { Order } from '../broadcast/order.ts';
import type { Query } from '../request-client.ts';
import type { TotalOrderMessage } from './state.ts';
import { TOTAL_ORDER_TIMER, TotalOrder } from './total-order.ts';

export interface TotalOrderNodeOptions {
  readonly bugs: ReadonlySet<string>;
  readonly heartbeat: Nanos;
  readonly suspectAfter: Nanos;
  /** An extra order, such as FIFO, applied on top of the total order. Its input, and so its output, is the same on every node. */
  readonly order: Order<Payload>;
}

/** A node of a leader-based total-order broadcast, with a log of its deliveries for the checker. */
export class TotalOrderNode implements NodeProgram<TotalOrderMessage<Message<Payload>>, Query> {
  private readonly context: NodeContext<TotalOrderMessage<Message<Payload>>>;
  private readonly order: Order<Payload>;
  private readonly totalOrder: TotalOrder<Message<Payload>>;
  private readonly log: DeliveryLog;
  private broadcastCount = 0;

  constructor(
    context: NodeContext<TotalOrderMessage<Message<Payload>>>,
    { order, ...options }: TotalOrderNodeOptions,
  ) {
    this.context = context;
    this.order = order;
    this.log = new DeliveryLog(context.id);
    this.totalOrder = new TotalOrder(context, {
      ...options,
      deliver: ({ payload }) => this.deliver(payload),
    });
  }

  onStart(): void {
    this.totalOrder.start();
  }

  /** `broadcast` responds once its value is delivered here. `log` returns this node's broadcasts and deliveries so far. */
  onRequest(request: RequestId, { f, value }: Query): void {
    if (f === 'log') {
      this.context.reply(request, { type: 'ok', value: this.log.all() });
      return;
    }
    const message = { origin: this.context.id, n: ++this.broadcastCount, payload: this.order.payload(value) };
    this.log.broadcast(message);
    this.log.await(message, request);
    this.totalOrder.broadcast(message);
  }

  onMessage(from: NodeId, message: TotalOrderMessage<Message<Payload>>): void {
    this.totalOrder.onMessage(from, message);
  }

  onTimer(name: string): void {
    if (name === TOTAL_ORDER_TIMER) this.totalOrder.onTimer();
  }

  leads(): boolean {
    return this.totalOrder.leads;
  }

  private deliver(message: Message<Payload>): void {
    for (const delivered of this.order.receive(message)) {
      const request = this.log.deliver(delivered);
      if (request !== undefined) this.context.reply(request, { type: 'ok', value: delivered.payload.value });
    }
  }
}
