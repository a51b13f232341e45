import type { NodeId } from '../../../../core/faults/fault.ts';
import type { RequestId } from '../../../../core/world/node-program.ts';
import { idOf, type Message, type Payload } from './message.ts';

/** An event at a node, in the format of the `broadcast` workload. */
export type LogEvent = readonly ['broadcast' | 'deliver', value: unknown];

/** A node's log of broadcasts and deliveries, and the client requests that wait for a delivery. */
export class DeliveryLog {
  private readonly self: NodeId;
  private readonly events: LogEvent[] = [];
  private readonly waiting = new Map<string, RequestId>();

  constructor(self: NodeId) {
    this.self = self;
  }

  all(): LogEvent[] {
    return this.events.slice();
  }

  broadcast({ origin, payload }: Message<Payload>): void {
    if (origin === this.self && 'value' in payload) this.events.push(['broadcast', payload.value]);
  }

  /** Logs a delivery. Returns the request that was waiting for it, if any. */
  deliver(message: Message<Payload>): RequestId | undefined {
    this.events.push(['deliver', message.payload.value]);
    const id = idOf(message);
    const request = this.waiting.get(id);
    this.waiting.delete(id);
    return request;
  }

  /** Registers a request that waits until the message is delivered here. */
  await(message: Message<unknown>, request: RequestId): void {
    this.waiting.set(idOf(message), request);
  }
}
