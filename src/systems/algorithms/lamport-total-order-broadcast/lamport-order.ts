import type { NodeId } from '../../../core/faults/fault.ts';
import { FifoOrder } from '../shared/broadcast/fifo-order.ts';
import type { Message, Payload } from '../shared/broadcast/message.ts';
import type { Order } from '../shared/broadcast/order.ts';

/** A payload with a timestamp. A payload without a value only announces the sender's time. */
export interface TimedPayload extends Payload {
  /** The sender's Lamport time. */
  readonly time: number;
}

/**
 * Delivers messages in Lamport timestamp order. A message is stable, and is delivered, once every node has sent a
 * timestamp at least as large: links are FIFO, so no earlier message can still arrive (Lamport 1978, "Ordering the
 * Events Totally", rule 5).
 */
export class LamportOrder implements Order<TimedPayload> {
  private readonly nodes: readonly NodeId[];
  private readonly bugs: ReadonlySet<string>;
  private readonly fifo = new FifoOrder<TimedPayload>(new Set());
  private clock = 0;
  /** The latest timestamp received from each node, including this one. */
  private readonly latestTimes = new Map<NodeId, number>();
  private readonly self: NodeId;
  /** Undelivered messages, in delivery order. */
  private readonly queue: Message<TimedPayload>[] = [];

  /** Supported bugs: `ties-not-broken`, `does-not-wait`. */
  constructor(self: NodeId, peers: readonly NodeId[], bugs: ReadonlySet<string>) {
    this.self = self;
    this.nodes = [self, ...peers];
    this.bugs = bugs;
  }

  payload(value: unknown): TimedPayload {
    return { value, time: ++this.clock };
  }

  receive(message: Message<TimedPayload>): readonly Message<TimedPayload>[] {
    for (const inOrder of this.fifo.receive(message)) {
      const { origin, payload } = inOrder;
      this.clock = Math.max(this.clock, payload.time);
      this.latestTimes.set(origin, payload.time);
      if ('value' in payload) this.insert(inOrder);
    }
    let stableCount = 0;
    while (stableCount < this.queue.length && this.isStable(this.queue[stableCount]!)) stableCount++;
    return this.queue.splice(0, stableCount);
  }

  /** Announces this node's time if a queued message cannot become stable without it. */
  announcement(): TimedPayload | undefined {
    const last = this.queue.at(-1);
    if (last === undefined || this.latestTimeOf(this.self) >= last.payload.time) return undefined;
    return { time: ++this.clock };
  }

  /** Whether no message with an earlier timestamp can still arrive. */
  private isStable({ payload }: Message<TimedPayload>): boolean {
    // The bug: an earlier message may still be in flight.
    if (this.bugs.has('does-not-wait')) return true;
    return this.nodes.every((node) => this.latestTimeOf(node) >= payload.time);
  }

  private latestTimeOf(node: NodeId): number {
    return this.latestTimes.get(node) ?? 0;
  }

  private insert(message: Message<TimedPayload>): void {
    let at = this.queue.length;
    while (at > 0 && this.isBefore(message, this.queue[at - 1]!)) at--;
    this.queue.splice(at, 0, message);
  }

  private isBefore(a: Message<TimedPayload>, b: Message<TimedPayload>): boolean {
    if (a.payload.time !== b.payload.time) return a.payload.time < b.payload.time;
    // The bug: ties are delivered in arrival order, which differs between nodes.
    return this.bugs.has('ties-not-broken') ? false : a.origin < b.origin;
  }
}
