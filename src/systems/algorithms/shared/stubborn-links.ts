import type { NodeId } from '../../../core/faults/fault.ts';

/** Maximum number of messages per retransmission. Later messages follow once these are acknowledged. */
const BATCH = 100;

/**
 * Turns fair-loss links into reliable ones by retransmitting each message until it is acknowledged (Cachin, Guerraoui
 * and Rodrigues 2011, §2.4.3, whose links retransmit for ever). The receiver must drop duplicates (§2.4.4), and may
 * acknowledge a message only once it is durable.
 */
export class StubbornLinks<M> {
  private readonly transmit: (to: NodeId, messages: readonly M[]) => void;
  /** Unacknowledged messages by receiver and id, oldest first. */
  private readonly unacknowledged = new Map<NodeId, Map<string, M>>();

  constructor(transmit: (to: NodeId, messages: readonly M[]) => void) {
    this.transmit = transmit;
  }

  send(to: NodeId, id: string, message: M): void {
    this.sendLater(to, id, message);
    this.transmit(to, [message]);
  }

  /** Like `send`, but the first transmission happens at the next `resend`. */
  sendLater(to: NodeId, id: string, message: M): void {
    let messages = this.unacknowledged.get(to);
    if (messages === undefined) this.unacknowledged.set(to, (messages = new Map()));
    messages.set(id, message);
  }

  acknowledge(from: NodeId, ids: readonly string[]): void {
    const messages = this.unacknowledged.get(from);
    for (const id of ids) messages?.delete(id);
  }

  /** Retransmits the unacknowledged messages. */
  resend(): void {
    for (const [to, messages] of this.unacknowledged) {
      const batch = [...take(messages.values(), BATCH)];
      if (batch.length > 0) this.transmit(to, batch);
    }
  }
}

function* take<T>(items: Iterable<T>, limit: number): Iterable<T> {
  let taken = 0;
  for (const item of items) {
    if (taken++ === limit) return;
    yield item;
  }
}
