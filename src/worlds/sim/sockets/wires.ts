import type { NodeId } from '../../../core/faults/fault.ts';
import { LOST } from '../../../core/faults/link.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import { SteadyChance } from '../chance.ts';
import type { Alarm } from '../event-queue.ts';
import type { Links, PacketListener, RefusalListener, Surroundings } from './surroundings.ts';

/** A machine as packets see it. */
export interface Peer {
  readonly name: NodeId;
  /** Its number in the table of links. */
  readonly number: number;
  /** A machine without power neither receives nor answers. */
  readonly powered: boolean;
}

/** A packet without data: the headers of TCP and IP. */
export const BARE = new Uint8Array(40);

/** Time from one process to another of the same machine (ns): the least, and the most that is added. */
const LOOPBACK_LATENCY = 15_000;
const LOOPBACK_JITTER = 10_000;

/** Data in one packet of an Ethernet, and within a machine. */
const SEGMENT = 1448;
const LOOPBACK_SEGMENT = 65_483;

/** Data in one fragment of a datagram (bytes). */
const FRAGMENT = 1480;

/** Time after which a link that resets connections answers (ns). */
const ANSWER_TIME = 500_000;

/** Most data that the kernel hands to the network card at once (bytes). */
const LONGEST = 65_160;

/** Longest time between the arrivals of two pieces of one write (ns). */
const GAP = 100_000;

/** Transport of packets between machines, over the simulator's links, and within one machine. */
export class Wires {
  /** Trace of packets, if the run has one. */
  listener: PacketListener | null = null;
  onRefused: RefusalListener = () => {};
  private readonly surroundings: Surroundings;
  private readonly links: Links;
  private readonly chance: SteadyChance;
  /** When the last datagram that a machine sent to itself arrives, by its number. */
  private readonly lastWithin = new Map<number, Nanos>();

  constructor(surroundings: Surroundings) {
    this.surroundings = surroundings;
    this.links = surroundings.network;
    this.chance = new SteadyChance(surroundings.random.fork('sockets'), 64);
  }

  get now(): Nanos {
    return this.surroundings.now;
  }

  at(time: Nanos, act: () => void): Alarm {
    return this.surroundings.at(time, act);
  }

  /** Calls `act` after the time in which a link answers with a reset. */
  soon(act: () => void): void {
    this.at(this.now + ANSWER_TIME, act);
  }

  /** Arrival of a TCP packet that is sent now, or `LOST`. A corrupted one is lost, too, by its checksum. */
  carry(from: Peer, to: Peer, packet: Uint8Array): Nanos {
    const { now } = this.surroundings;
    if (from === to) return this.within(from);
    const at = this.links.arrival(from.number, to.number, now, packet);
    if (at === LOST) return LOST;
    return this.links.carried(from.number, to.number, packet, now) === packet ? at : LOST;
  }

  /** Arrival of a datagram that is sent now, or `LOST`. It is lost with any of its fragments. */
  carryDatagram(from: Peer, to: Peer, bytes: Uint8Array): Nanos {
    if (from === to) {
      // Nothing overtakes there.
      const at = Math.max(this.within(from), this.lastWithin.get(from.number) ?? 0);
      this.lastWithin.set(from.number, at);
      return at;
    }
    const { now } = this.surroundings;
    let last = 0;
    for (let at = 0; at === 0 || at < bytes.length; at += FRAGMENT) {
      const fragment = bytes.subarray(at, at + FRAGMENT);
      const arrival = this.links.arrival(from.number, to.number, now, fragment);
      if (arrival === LOST) return LOST;
      last = Math.max(last, arrival);
    }
    return last;
  }

  /** Arrival of a second copy of a datagram, or `LOST` if there is none. */
  again(from: Peer, to: Peer): Nanos {
    return from === to ? LOST : this.links.secondArrival(from.number, to.number, this.surroundings.now);
  }

  /** The datagram as it arrives, perhaps corrupted. */
  carried(from: Peer, to: Peer, bytes: Uint8Array): Uint8Array {
    if (from === to) return bytes;
    return this.links.carried(from.number, to.number, bytes, this.surroundings.now) as Uint8Array;
  }

  /** Arrival of a packet that a machine sends to itself now. */
  within(host: Peer): Nanos {
    const { now } = this.surroundings;
    return now + LOOPBACK_LATENCY + this.chance.at(host.number, now).int(LOOPBACK_JITTER);
  }

  /** Whether every packet arrives at present, so that acknowledgements need not be simulated. */
  faultless(from: Peer, to: Peer): boolean {
    if (from === to) return true;
    const { cut, loss, corrupt } = this.links.policy(from.number, to.number);
    return cut === 'none' && loss === 0 && corrupt === 0;
  }

  /** Whether the link resets connections, which both ends notice. */
  resets(from: Peer, to: Peer): boolean {
    return from !== to && this.links.policy(from.number, to.number).cut === 'reset';
  }

  /** Most data that are sent at once (bytes): on a slow link as much as passes in some 10 ms. */
  longest(from: Peer, to: Peer): number {
    if (from === to) return LONGEST;
    const { bandwidth } = this.links.policy(from.number, to.number);
    return bandwidth === 0 ? LONGEST : Math.min(LONGEST, Math.max(SEGMENT, Math.floor(bandwidth / 100)));
  }

  /**
   * Length of the first piece of data that arrive at `at`. In up to half of the cases there is a second piece, which comes later.
   * Programs that take the bytes of one read for a whole message fail here, as they do on real networks.
   */
  border(from: Peer, to: Peer, length: number, at: Nanos): number {
    const segment = from === to ? LOOPBACK_SEGMENT : SEGMENT;
    const packets = Math.ceil(length / segment);
    if (packets === 1) return length;
    return Math.min(length, segment * (1 + this.chance.at(to.number, at).int(2 * packets)));
  }

  /** Time between the arrivals of both pieces. */
  gap(to: Peer, at: Nanos): Nanos {
    return 1 + this.chance.at(to.number, at).int(GAP);
  }
}
