import type { NodeId } from '../../../core/faults/fault.ts';
import { MILLISECOND, type Nanos } from '../../../core/world/nanos.ts';
import type { NodeContext, NodeProgram, RequestId } from '../../../core/world/node-program.ts';
import type { Query } from '../shared/request-client.ts';
import {
  emptyStateMachine,
  isReadOnly,
  type Operation,
  operationOf,
  perform,
} from '../shared/state-machine.ts';
import type { TotalOrderMessage } from '../shared/total-order/state.ts';
import { TOTAL_ORDER_TIMER, TotalOrder } from '../shared/total-order/total-order.ts';

/** A broadcast client operation. `node` responds to `request`, which it received at wall-clock time `asked`. */
interface Command {
  readonly operation: Operation;
  readonly node: NodeId;
  readonly request: RequestId;
  readonly asked: Nanos;
}

type Message = TotalOrderMessage<Command>;

export interface ReplicationOptions {
  /** The name of the workload that the clients run. */
  readonly workload: string;
  readonly bugs: ReadonlySet<string>;
  readonly heartbeat: Nanos;
  readonly suspectAfter: Nanos;
}

/** With the bug `nondeterministic-apply`, commands older than this are dropped. */
const DEADLINE = 500 * MILLISECOND;

/**
 * A replica of a deterministic state machine. All replicas perform the same commands in the same order, and so reach
 * the same state (Lamport 1978; Schneider 1990). Any node accepts a request, and responds once it has performed it.
 */
export class Replica implements NodeProgram<Message, Query> {
  private readonly context: NodeContext<Message>;
  private readonly workload: string;
  private readonly bugs: ReadonlySet<string>;
  private readonly broadcast: TotalOrder<Command>;
  private readonly machine = emptyStateMachine();

  constructor(context: NodeContext<Message>, options: ReplicationOptions) {
    this.context = context;
    this.workload = options.workload;
    this.bugs = options.bugs;
    this.broadcast = new TotalOrder(context, { ...options, deliver: ({ payload }) => this.deliver(payload) });
  }

  onStart(): void {
    this.broadcast.start();
  }

  onRequest(request: RequestId, query: Query): void {
    const { context, bugs, machine } = this;
    const operation = operationOf(this.workload, query);
    // The bug: a write that is already acknowledged elsewhere may not have been delivered here.
    const readsLocally = bugs.has('local-read') && isReadOnly(operation);
    // The bug: each replica performs its own commands early, and so in a different order than the others.
    if (readsLocally || bugs.has('applies-own-first')) context.reply(request, perform(machine, operation));
    if (readsLocally) return;
    this.broadcast.broadcast({ operation, node: context.id, request, asked: context.wallClock() });
  }

  onMessage(from: NodeId, message: Message): void {
    this.broadcast.onMessage(from, message);
  }

  onTimer(name: string): void {
    if (name === TOTAL_ORDER_TIMER) this.broadcast.onTimer();
  }

  leads(): boolean {
    return this.broadcast.leads;
  }

  private deliver({ operation, node, request, asked }: Command): void {
    const { context, bugs, machine } = this;
    const isLocal = node === context.id;
    if (isLocal && bugs.has('applies-own-first')) return;
    // The bug: replicas differ in clock and delivery time, so only some of them drop the command.
    const late = context.wallClock() - asked > DEADLINE;
    const dropped = late && bugs.has('nondeterministic-apply');
    const answer = dropped ? { type: 'fail', error: 'deadline' } : perform(machine, operation);
    if (isLocal) context.reply(request, answer);
  }
}
