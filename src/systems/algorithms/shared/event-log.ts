import type { NodeId } from '../../../core/faults/fault.ts';
import type { NodeContext, NodeProgram, RequestId } from '../../../core/world/node-program.ts';
import type { Query } from './request-client.ts';

/** Assigns timestamps to the events of one node. */
export interface LogicalClock<T> {
  /** Timestamps a local event. */
  local(): T;
  /** Timestamps a send event. The message carries the result. */
  send(): T;
  /** Timestamps the receipt of a message that carries `stamp`. */
  receive(stamp: T): T;
}

/** A logged event: its kind, the message id (null for a local event) and its logical timestamp. */
type LoggedEvent<T> = readonly [event: 'local' | 'send' | 'receive', message: string | null, stamp: T];

export interface StampedMessage<T> {
  readonly id: string;
  readonly stamp: T;
}

/** A node that logs its events with timestamps from a logical clock. */
export class EventLogProgram<T> implements NodeProgram<StampedMessage<T>, Query> {
  private readonly context: NodeContext<StampedMessage<T>>;
  private readonly clock: LogicalClock<T>;
  private readonly events: LoggedEvent<T>[] = [];
  private sent = 0;

  constructor(context: NodeContext<StampedMessage<T>>, clock: LogicalClock<T>) {
    this.context = context;
    this.clock = clock;
  }

  /** `local` and `send` (whose value is the recipient) return the event's timestamp. `log` returns all events so far. */
  onRequest(request: RequestId, { f, value }: Query): void {
    this.context.reply(request, { type: 'ok', value: this.answer(f, value) });
  }

  onMessage(_from: NodeId, { id, stamp }: StampedMessage<T>): void {
    this.events.push(['receive', id, this.clock.receive(stamp)]);
  }

  private answer(f: string, value: unknown): unknown {
    if (f === 'log') return this.events.slice();
    if (f === 'local') {
      const stamp = this.clock.local();
      this.events.push(['local', null, stamp]);
      return stamp;
    }
    const id = `${this.context.id}-${++this.sent}`;
    const stamp = this.clock.send();
    this.events.push(['send', id, stamp]);
    this.context.send(value as NodeId, { id, stamp });
    return stamp;
  }
}
