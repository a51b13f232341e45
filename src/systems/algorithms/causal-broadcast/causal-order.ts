import type { NodeId } from '../../../core/faults/fault.ts';
import type { Message, Payload } from '../shared/broadcast/message.ts';
import type { Order } from '../shared/broadcast/order.ts';
import type { Vector } from '../shared/vector.ts';

export interface CausalPayload extends Payload {
  /** For each node, the number of its messages that the sender had delivered before this broadcast. */
  readonly after: Vector;
}

/** Holds a message back until its causal predecessors are delivered (Birman, Schiper and Stephenson 1991, §5.1). */
export class CausalOrder implements Order<CausalPayload> {
  private readonly self: NodeId;
  private readonly bugs: ReadonlySet<string>;
  /** For each node, the number of its messages delivered here. */
  private readonly delivered: Record<NodeId, number> = {};
  private heldBack: Message<CausalPayload>[] = [];

  /** Supported bugs: `deliveries-left-out`, `strict-comparison`. */
  constructor(self: NodeId, bugs: ReadonlySet<string>) {
    this.self = self;
    this.bugs = bugs;
  }

  /** A node delivers its own messages as it sends them, so the dependencies include them. */
  payload(value: unknown): CausalPayload {
    const { delivered, self } = this;
    // The bug: depending only on the sender's own messages gives FIFO order, not causal order.
    if (this.bugs.has('deliveries-left-out')) return { value, after: { [self]: delivered[self] ?? 0 } };
    return { value, after: { ...delivered } };
  }

  receive(message: Message<CausalPayload>): readonly Message<CausalPayload>[] {
    const { delivered } = this;
    this.heldBack.push(message);
    const deliverable: Message<CausalPayload>[] = [];
    for (let i = this.findReady(); i >= 0; i = this.findReady()) {
      const [ready] = this.heldBack.splice(i, 1) as [Message<CausalPayload>];
      delivered[ready.origin] = (delivered[ready.origin] ?? 0) + 1;
      deliverable.push(ready);
    }
    return deliverable;
  }

  private findReady(): number {
    return this.heldBack.findIndex(({ payload }) =>
      Object.entries(payload.after).every(([node, count]) => {
        const deliveredCount = this.delivered[node] ?? 0;
        // The bug: waits for one more message than the sender had delivered.
        return this.bugs.has('strict-comparison') ? count < deliveredCount : count <= deliveredCount;
      }),
    );
  }
}
