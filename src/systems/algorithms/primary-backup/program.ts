import type { NodeId } from '../../../core/faults/fault.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { NodeContext, NodeProgram, RequestId } from '../../../core/world/node-program.ts';
import type { Query, Reply } from '../shared/log-client.ts';
import type { Answer } from '../shared/state-machine.ts';
import type { TotalOrderMessage } from '../shared/total-order/state.ts';
import { TOTAL_ORDER_TIMER, TotalOrder } from '../shared/total-order/total-order.ts';
import { type Change, execute } from './registers.ts';

/** The result of an operation that the primary executed. Backups apply it without executing the operation. */
interface Update {
  readonly change: Change;
  readonly client: string;
  readonly sequence: number;
  readonly answer: Answer;
  /** The primary that executed the operation, and the client request that it must respond to. */
  readonly node: NodeId;
  readonly request: RequestId;
}

type Message = TotalOrderMessage<Update>;

interface Task {
  readonly request: RequestId;
  readonly query: Query;
}

export interface PrimaryBackupOptions {
  readonly bugs: ReadonlySet<string>;
  readonly heartbeat: Nanos;
  readonly suspectAfter: Nanos;
}

/**
 * A primary or a backup (Alsberg and Day 1976; Budhiraja et al. 1993). The primary is the leader of the total-order
 * broadcast. It executes one operation at a time and responds once a majority has the update. An update is either
 * delivered at the log position for which it was computed, or not delivered at all.
 */
export class PrimaryBackupNode implements NodeProgram<Message, Query> {
  private readonly context: NodeContext<Message>;
  private readonly bugs: ReadonlySet<string>;
  private readonly broadcast: TotalOrder<Update>;
  private readonly registers = new Map<string, unknown>();
  /** The last response to each client, for requests that are retried, possibly at a new primary. */
  private readonly lastResponses = new Map<string, { sequence: number; answer: Answer }>();
  /** On the primary: the requests that have not started. */
  private tasks: Task[] = [];
  /** On the primary: the executed request whose update is not yet known to be on a majority. */
  private inFlight: RequestId | null = null;

  constructor(context: NodeContext<Message>, options: PrimaryBackupOptions) {
    this.context = context;
    this.bugs = options.bugs;
    this.broadcast = new TotalOrder(context, { ...options, deliver: ({ payload }) => this.deliver(payload) });
  }

  onStart(): void {
    this.broadcast.start();
  }

  onRequest(request: RequestId, query: Query): void {
    this.tasks.push({ request, query });
    this.processQueue();
  }

  onMessage(from: NodeId, message: Message): void {
    this.broadcast.onMessage(from, message);
    this.processQueue();
  }

  onTimer(name: string): void {
    if (name === TOTAL_ORDER_TIMER) this.broadcast.onTimer();
    this.processQueue();
  }

  leads(): boolean {
    return this.broadcast.leads;
  }

  /** On the primary, executes queued requests one at a time, each after the previous update is applied. */
  private processQueue(): void {
    const { broadcast, bugs } = this;
    if (!broadcast.leads) {
      this.redirectClients();
      return;
    }
    while (this.tasks.length > 0 && (broadcast.settled || bugs.has('answers-before-backups')))
      this.perform(this.tasks.shift()!);
  }

  private perform({ request, query }: Task): void {
    const { client, sequence, operation } = query;
    const previous = this.lastResponses.get(client);
    if (previous !== undefined && previous.sequence >= sequence) {
      if (previous.sequence === sequence) this.context.reply(request, previous.answer satisfies Reply);
      return;
    }
    const { answer, change } = execute(this.registers, operation);
    const update: Update = { change, client, sequence, answer, node: this.context.id, request };
    // The bug: an update that only the primary has is lost if the primary fails.
    if (this.bugs.has('answers-before-backups')) this.apply(update);
    this.inFlight = request;
    this.broadcast.order(update);
  }

  private deliver(update: Update): void {
    if (update.node !== this.context.id || !this.bugs.has('answers-before-backups')) this.apply(update);
    this.processQueue();
  }

  private apply({ change, client, sequence, answer, node, request }: Update): void {
    if (change !== null) this.registers.set(change.key, change.value);
    this.lastResponses.set(client, { sequence, answer });
    if (node !== this.context.id) return;
    this.inFlight = null;
    this.context.reply(request, answer satisfies Reply);
  }

  /**
   * On a backup, redirects queued requests to the primary. The outcome of an in-flight request is reported as unknown,
   * because the next primary may have its update.
   */
  private redirectClients(): void {
    const { context, broadcast, tasks, inFlight } = this;
    if (inFlight !== null) context.reply(inFlight, { type: 'unknown' } satisfies Reply);
    this.inFlight = null;
    this.tasks = [];
    for (const { request } of tasks)
      context.reply(request, { type: 'not-leader', leader: broadcast.leader } satisfies Reply);
  }
}
