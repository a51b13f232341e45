import { jsonOf } from '../../../histories/plain-value.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import { invariant } from '../../core/faults/invariant.ts';
import { arrival, corrupted, HEALTHY_LINK, LOST, secondArrival } from '../../core/faults/link.ts';
import { LinkTable } from '../../core/faults/link-table.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { Chance } from './chance.ts';

/** TCP connections of unmodified programs, which carry their segments over the links themselves. */
export interface Connections {
  /** Breaks all between two machines; both ends notice. */
  reset(one: NodeId, other: NodeId): void;
  /** Makes segments under way between two machines arrive at `by` at the latest. */
  hasten(from: NodeId, to: NodeId, by: Nanos): void;
}

/**
 * Links between simulated machines, which partitions cut. They carry the messages of node programs, and the packets of unmodified programs (`sockets`).
 * Decides when a packet arrives; the caller queues its arrival.
 */
export class Network extends LinkTable {
  sent = 0;
  lost = 0;
  /** Notified when links are reset or become healthy. */
  connections: Connections | null = null;
  private readonly chance: Chance;

  constructor(nodes: readonly NodeId[], chance: Chance) {
    super(nodes, HEALTHY_LINK);
    this.chance = chance;
  }

  /** Arrival of a packet that is sent now, or `LOST`. */
  arrival(from: number, to: number, now: number, packet: unknown): number {
    const link = from * this.size + to;
    const policy = this.policies[link]!;
    this.sent++;
    const at = arrival(
      policy,
      this.states[link]!,
      now,
      policy.bandwidth > 0 ? sizeOf(packet) : 0,
      this.chance.at(link, now),
    );
    invariant(at === LOST || policy.cut === 'none', 'no packet is sent across a partition');
    invariant(at === LOST || at >= now, 'no packet arrives before it is sent', at, now);
    if (at === LOST) this.lost++;
    return at;
  }

  /** Arrival of a second copy of the packet, or `LOST` when there is none. */
  secondArrival(from: number, to: number, now: number): number {
    const link = from * this.size + to;
    return secondArrival(this.policies[link]!, now, this.chance.at(link, now));
  }

  /** The packet as it arrives: the link may corrupt its bytes. */
  carried(from: number, to: number, packet: unknown, now: number): unknown {
    const link = from * this.size + to;
    const policy = this.policies[link]!;
    return policy.corrupt > 0 && packet instanceof Uint8Array
      ? corrupted(policy, packet, this.chance.at(link, now))
      : packet;
  }

  /** Makes segments under way on links that became healthy arrive by the time that is given for each. */
  hasten(lifted: ReadonlyMap<number, Nanos>): void {
    if (this.connections !== null)
      for (const [link, by] of lifted) this.connections.hasten(...this.ends(link), by);
  }

  /** Whether a cut resets the connections of a link, so that messages under way are lost, too. */
  resets(from: number, to: number): boolean {
    return this.policies[from * this.size + to]!.cut === 'reset';
  }
}

/** Bytes of a packet on the wire. */
function sizeOf(packet: unknown): number {
  return packet instanceof Uint8Array ? packet.length : jsonOf(packet).length;
}
