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
import { notCarriedOut } from '../../core/faults/worlds.ts';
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
interface Held {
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
  private readonly dice: RandomStream;
  private readonly clients: number;
  private held: readonly Held[] = [];

  constructor(options: MessageNetworkOptions) {
    this.options = options;
    this.dice = options.random;
    this.table = new LinkTable([...options.nodes, CLIENTS], ZERO_LATENCY);
    this.clients = options.nodes.length;
  }

  /** Sends a message between two nodes, given by index. */
  carry(from: number, to: number, bytes: number, deliver: () => void): void {
    this.sent++;
    if (!this.delivers) return;
    const { now } = this.options;
    const policy = this.table.policy(from, to);
    const time = now();
    const leaves = time + this.usualDelay();
    const at = arrival(policy, this.stateOf(from, to), leaves, bytes, this.dice);
    const again = secondArrival(policy, leaves, this.dice);
    // A corrupted message would fail its checksum, so it is dropped.
    const isCorrupted = policy.corrupt > 0 && this.dice.chance(policy.corrupt);
    if (at === LOST || isCorrupted) this.lost++;
    else this.deliverAt(at - time, deliver);
    if (again !== LOST) this.deliverAt(again - time, deliver);
  }

  /** Delivers a message between a client and a node: immediately, or when the partition heals. */
  carryForClient(node: number, towards: 'node' | 'client', deliver: () => void): void {
    const [from, to] = towards === 'node' ? [this.clients, node] : [node, this.clients];
    if (this.table.policy(from, to).cut === 'none') deliver();
    else this.held = [...this.held, { from, to, deliver }];
  }

  inject(fault: NetworkFault): unknown {
    switch (fault.kind) {
      case 'network/cut':
        return this.table.cut(fault.grudge, fault.mode);
      case 'network/heal':
        this.table.heal(fault.grudge);
        return this.release();
      case 'network/shape':
        return this.table.shape(fault.links, fault.policy);
      case 'network/unshape':
        this.table.unshape(fault.links);
        return;
      default:
        return notCarriedOut(fault);
    }
  }

  healAll(): void {
    this.table.heal();
    this.table.unshape();
    this.release();
  }

  private release(): void {
    const isFree = ({ from, to }: Held) => this.table.policy(from, to).cut === 'none';
    const free = this.held.filter(isFree);
    this.held = this.held.filter((message) => !isFree(message));
    for (const { deliver } of free) deliver();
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

  /** The link's state. It preserves message order only with a constant delay. */
  private stateOf(from: number, to: number): LinkState {
    if (this.options.delay.distribution !== 'constant') return { lastArrival: 0, busyUntil: 0 };
    return this.table.states[from * this.table.size + to]!;
  }

  private usualDelay(): Nanos {
    const { mean, distribution } = this.options.delay;
    if (mean === 0 || distribution === 'constant') return mean;
    return Math.round(mean * (distribution === 'uniform' ? 2 * this.dice.float() : exponential(this.dice)));
  }
}
