import type { NodeId } from '../../../core/faults/fault.ts';
import type { LinkPolicy } from '../../../core/faults/link.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import type { Alarm } from '../event-queue.ts';

/** The part of a simulation that the network uses. */
export interface Surroundings {
  /** True time. */
  readonly now: Nanos;
  readonly random: RandomStream;
  readonly network: Links;
  /** Calls `act` at that time, unless the alarm's `wake` is null by then. */
  at(time: Nanos, act: () => void): Alarm;
}

/** Links between machines, by the machines' numbers. */
export interface Links {
  policy(from: number, to: number): LinkPolicy;
  /** Arrival of a packet that is sent now, or `LOST`. */
  arrival(from: number, to: number, now: Nanos, packet: unknown): Nanos;
  /** Arrival of a second copy of the packet, or `LOST` if there is none. */
  secondArrival(from: number, to: number, now: Nanos): Nanos;
  /** The packet as it arrives, perhaps corrupted. */
  carried(from: number, to: number, packet: unknown, now: Nanos): unknown;
}

/** Trace of the packets that carry data or events of programs. It has no effect on the run. */
export interface PacketListener {
  /** `arrives` is null for a lost packet. `bytes`: all its data. Returns the number of the message. */
  sent(from: NodeId, to: NodeId, arrives: Nanos | null, content: PacketContent, bytes?: Uint8Array): number;
  received(message: number, from: NodeId, to: NodeId, content: PacketContent, bytes?: Uint8Array): void;
}

/** Called when a connection is refused. `byFault`: by an injected fault, and not because nothing listens there. */
export type RefusalListener = (
  from: NodeId,
  to: { readonly name: NodeId; readonly address: string; readonly port: number },
  byFault: boolean,
) => void;

/** Content of a packet, as traces show it. */
export interface PacketContent {
  readonly protocol: 'tcp' | 'udp' | 'unix';
  /** Ports of both ends: `40001 > 80`. */
  readonly ports: string;
  /** `SYN`, `FIN` and the like; absent for data. */
  readonly flag?: string;
  /** Number of data bytes, and the first of them as text. */
  readonly bytes?: number;
  readonly text?: string;
}
