import type { NodeId } from '../../../core/faults/fault.ts';
import type { Algorithm, Council, LieutenantState } from './council.ts';
import { isOrder, type Order, RETREAT } from './order.ts';

/** A relayed order. The path [c, a, b] means: b says that a says that the commander c gave this order. */
export interface OralMessage {
  readonly council: number;
  readonly path: readonly NodeId[];
  readonly order: Order;
}

/** OM(m), which tolerates m traitors among at least 3m + 1 generals (Lamport, Shostak and Pease 1982, section 3). */
export function oralMessages(m: number): Algorithm<OralMessage> {
  return {
    rounds: m + 1,
    councilOf: (message) => message.council,
    command: ({ number, commander }, order) => ({ council: number, path: [commander], order }),
    deliberation: (council, me) => new OralDeliberation(council, me, m),
  };
}

class OralDeliberation implements LieutenantState<OralMessage> {
  private readonly council: Council;
  private readonly me: NodeId;
  private readonly m: number;
  /** Received messages, keyed by comma-joined path. */
  private readonly received = new Map<string, OralMessage>();

  constructor(council: Council, me: NodeId, m: number) {
    this.council = council;
    this.me = me;
    this.m = m;
  }

  receive(from: NodeId, message: OralMessage, round: number): boolean {
    const { path, order } = message;
    if (!Array.isArray(path) || !isOrder(order) || !this.isValidPath(path)) return false;
    // Each lieutenant relays once, in its round, and the receiver knows who sent a message (A2).
    if (path.length !== round + 1 || path.at(-1) !== from || this.received.has(path.join())) return false;
    this.received.set(path.join(), message);
    return true;
  }

  /** OM(m), step 2: each lieutenant acts as the commander of OM(m - 1) and relays the orders that it received. */
  messagesToSend(round: number): (readonly [NodeId, OralMessage])[] {
    const { council, me } = this;
    return [...this.received.values()]
      .filter(({ path }) => path.length === round)
      .flatMap(({ path, order }) => {
        const message = { council: council.number, path: [...path, me], order };
        return this.lieutenantsNotOn(path).map((to) => [to, message] as const);
      });
  }

  decide(): Order {
    return this.valueOf([this.council.commander]);
  }

  /** The value of a path: the received order if the path is complete (OM(0), step 2), else the majority (step 3). */
  private valueOf(path: readonly NodeId[]): Order {
    const receivedOrder = this.received.get(path.join())?.order ?? RETREAT;
    if (path.length === this.m + 1) return receivedOrder;
    return majority([
      receivedOrder,
      ...this.lieutenantsNotOn(path).map((general) => this.valueOf([...path, general])),
    ]);
  }

  /** The lieutenants who are not on `path`, excluding this one. */
  private lieutenantsNotOn(path: readonly NodeId[]): NodeId[] {
    return this.council.generals.filter((general) => general !== this.me && !path.includes(general));
  }

  /** Whether the path starts at the commander, repeats no general and excludes this lieutenant. */
  private isValidPath(path: readonly NodeId[]): boolean {
    const { commander, generals } = this.council;
    const hasOnlyPeers = path.every((general) => generals.includes(general) && general !== this.me);
    return hasOnlyPeers && path[0] === commander && new Set(path).size === path.length;
  }
}

/** The order with a strict majority, or RETREAT in a tie. */
export function majority(orders: readonly Order[]): Order {
  const attacks = orders.filter((order) => order === 'attack').length;
  return 2 * attacks > orders.length ? 'attack' : RETREAT;
}
