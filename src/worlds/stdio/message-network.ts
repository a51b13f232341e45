import { CLIENTS, type FaultIn, type NodeId } from '../../core/faults/fault.ts';
import { exponential } from '../../core/faults/latency.ts';
import {
  arrival,
  HEALTHY_LINK,
  type LinkPolicy,
  type LinkState,
  LOST,
  secondArrival,
} from '../../core/faults/link.ts';
import { LinkTable } from '../../core/faults/link-table.ts';
import { unhandledFault } from '../../core/faults/worlds.ts';
import type { MessageDelay } from '../../core/world/message-deployment.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { RandomStream } from '../../core/world/random.ts';
import type { Cancel } from '../../core/world/world.ts';

export interface MessageNetworkOptions {
  readonly nodes: readonly NodeId[];
  /** The delay of messages between nodes on a healthy link. */
  readonly delay: MessageDelay;
  readonly random: RandomStream;
  now(): Nanos;
  after(delay: Nanos, wake: () => void): Cancel;
}

type NetworkFault = Extract<FaultIn<'stdio'>, { readonly kind: `network/${string}` }>;

/** A link without a delay of its own: delays come from the deployment and from faults. */
const ZERO_LATENCY: LinkPolicy = { ...HEALTHY_LINK, latency: { base: 0, tail: 0 } };

/** A message between a client and a node that a partition holds back. */
interface HeldMessage {
  readonly from: number;
  readonly to: number;
  readonly deliver: () => void;
}

/**
 * Decides whether and when each message arrives. Messages between nodes can be lost and reordered, like datagrams. Client messages can only be
 * delayed, as on a TCP connection.
 */
export class MessageNetwork {
  /** The numbers of messages between nodes that were sent and lost. */
  sent = 0;
  lost = 0;
  /** The number of messages in flight. */
  underWay = 0;
  /** If false, all messages between nodes are dropped. */
  delivers = true;
  private readonly options: MessageNetworkOptions;
  private readonly table: LinkTable;
  private readonly random: RandomStream;
  private readonly clientIndex: number;
  private held: readonly HeldMessage[] = [];

  constructor(options: MessageNetworkOptions) {
    this.options = options;
    this.random = options.random;
    this.table = new LinkTable([...options.nodes, CLIENTS], ZERO_LATENCY);
    this.clientIndex = options.nodes.length;
  }

  /** Sends a message between two nodes, given by index. */
  carry(from: number, to: number, bytes: number, deliver: () => void): void {
    this.sent++;
    if (!this.delivers) return;
    const { now } = this.options;
    const policy = this.table.policy(from, to);
    const time = now();
    const departure = time + this.drawDelay();
    const at = arrival(policy, this.stateOf(from, to), departure, bytes, this.random);
    const duplicateAt = secondArrival(policy, departure, this.random);
    // A corrupted message would fail its checksum, so it is dropped.
    const isCorrupted = policy.corrupt > 0 && this.random.chance(policy.corrupt);
    if (at === LOST || isCorrupted) this.lost++;
    else this.deliverAt(at - time, deliver);
    if (duplicateAt !== LOST) this.deliverAt(duplicateAt - time, deliver);
  }

  /** Delivers a message between a client and a node: immediately, or when the partition heals. */
  carryForClient(node: number, towards: 'node' | 'client', deliver: () => void): void {
    const [from, to] = towards === 'node' ? [this.clientIndex, node] : [node, this.clientIndex];
    if (this.table.policy(from, to).cut === 'none') deliver();
    else this.held = [...this.held, { from, to, deliver }];
  }

  inject(fault: NetworkFault): unknown {
    switch (fault.kind) {
      case 'network/cut':
        return this.table.cut(fault.grudge, fault.mode);
      case 'network/heal':
        this.table.heal(fault.grudge);
        return this.releaseHeld();
      case 'network/shape':
        return this.table.shape(fault.links, fault.policy);
      case 'network/unshape':
        this.table.unshape(fault.links);
        return;
      default:
        return unhandledFault(fault);
    }
  }

  healAll(): void {
    this.table.heal();
    this.table.unshape();
    this.releaseHeld();
  }

  private releaseHeld(): void {
    const isHealed = ({ from, to }: HeldMessage) => this.table.policy(from, to).cut === 'none';
    const deliverable = this.held.filter(isHealed);
    this.held = this.held.filter((message) => !isHealed(message));
    for (const { deliver } of deliverable) deliver();
  }

  private deliverAt(delay: Nanos, deliver: () => void): void {
    if (delay <= 0) {
      deliver();
      return;
    }
    this.underWay++;
    this.options.after(delay, () => {
      this.underWay--;
      deliver();
    });
  }

  /**
   * Returns the link's state, which keeps messages in order. With a random delay, each message gets a fresh state, so
   * that messages can overtake each other.
   */
  private stateOf(from: number, to: number): LinkState {
    if (this.options.delay.distribution !== 'constant') return { lastArrival: 0, busyUntil: 0 };
    return this.table.states[from * this.table.size + to]!;
  }

  private drawDelay(): Nanos {
    const { mean, distribution } = this.options.delay;
    if (mean === 0 || distribution === 'constant') return mean;
    return Math.round(
      mean * (distribution === 'uniform' ? 2 * this.random.float() : exponential(this.random)),
    );
  }
}
