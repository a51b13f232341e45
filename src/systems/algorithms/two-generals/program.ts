import type { NodeId } from '../../../core/faults/fault.ts';
import type { NodeContext, NodeProgram, RequestId } from '../../../core/world/node-program.ts';
import type { Query } from '../shared/request-client.ts';

/** A message. `number` is 0 for the plan, 1 for its acknowledgement, 2 for the acknowledgement of that, and so on. */
export interface Messenger {
  readonly battle: string;
  readonly number: number;
}

/** One of two generals who must attack together or not at all. Each is the other's only peer. */
export class TwoGeneralsProgram implements NodeProgram<Messenger, Query> {
  private readonly context: NodeContext<Messenger>;
  /** The number of the last messenger. Its sender attacks, and its receiver attacks if it arrives. */
  private readonly last: number;
  private readonly attacks = new Set<string>();

  constructor(context: NodeContext<Messenger>, acknowledgements: number) {
    this.context = context;
    this.last = acknowledgements;
  }

  /** `plan` proposes the battle named by the key. `log` returns the battles in which this general attacks. */
  onRequest(request: RequestId, { f, key }: Query): void {
    if (f === 'plan') this.send({ battle: String(key), number: 0 });
    const value = f === 'log' ? [...this.attacks].map((battle) => [battle, 'attack']) : null;
    this.context.reply(request, { type: 'ok', value });
  }

  onMessage(_from: NodeId, { battle, number }: Messenger): void {
    if (number < this.last) this.send({ battle, number: number + 1 });
    // The last messenger is not acknowledged, so its receiver must decide now.
    else this.attacks.add(battle);
  }

  private send(messenger: Messenger): void {
    for (const peer of this.context.peers) this.context.send(peer, messenger);
    // The sender of the last messenger never learns whether it arrived. Adding one more acknowledgement only moves this
    // uncertainty to the other general (Gray 1978, section 5.8.3.3.1).
    if (messenger.number === this.last) this.attacks.add(messenger.battle);
  }
}
