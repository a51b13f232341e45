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
  /** How long messages between nodes take while nothing is wrong. */
  readonly delay: MessageDelay;
  readonly random: RandomStream;
  now(): Nanos;
  after(delay: Nanos, wake: () => void): Cancel;
}

type NetworkFault = Extract<FaultIn<'stdio'>, { readonly kind: `network/${string}` }>;

/** A link without a delay of its own: delays come from the deployment and from faults. */
const AT_ONCE: LinkPolicy = { ...HEALTHY_LINK, latency: { base: 0, tail: 0 } };

/** Messages that a cut holds up between clients and a node. */
interface Held {
  readonly from: number;
  readonly to: number;
  readonly deliver: () => void;
}

/**
 * Decides when each message arrives, and whether. Between nodes messages can be lost and overtake each other, as
 * datagrams; those of clients only wait, as on a connection.
 */
export class MessageNetwork {
  /** Messages between nodes. */
  sent = 0;
  lost = 0;
  /** Messages under way. */
  underWay = 0;
  /** False: what nodes send to each other is lost. */
  delivers = true;
  private readonly options: MessageNetworkOptions;
  private readonly table: LinkTable;
  private readonly dice: RandomStream;
  private readonly clients: number;
  private held: readonly Held[] = [];

  constructor(options: MessageNetworkOptions) {
    this.options = options;
    this.dice = options.random;
    this.table = new LinkTable([...options.nodes, CLIENTS], AT_ONCE);
    this.clients = options.nodes.length;
  }

  /** Carries a message from one node to another, by their numbers. */
  carry(from: number, to: number, bytes: number, deliver: () => void): void {
    this.sent++;
    if (!this.delivers) return;
    const { now } = this.options;
    const policy = this.table.policy(from, to);
    const time = now();
    const leaves = time + this.usualDelay();
    const at = arrival(policy, this.stateOf(from, to), leaves, bytes, this.dice);
    const again = secondArrival(policy, leaves, this.dice);
    // A flipped bit shows, and such a message is thrown away.
    const isSpoilt = policy.corrupt > 0 && this.dice.chance(policy.corrupt);
    if (at === LOST || isSpoilt) this.lost++;
    else this.deliverAt(at - time, deliver);
    if (again !== LOST) this.deliverAt(again - time, deliver);
  }

  /** Carries what a client says to a node, or a node to a client: at once, or when the connection is healed. */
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
    this.held = this.held.filter((one) => !isFree(one));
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

  /** Messages keep their order where all take the same time. */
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
