import { LOST } from '../../../core/faults/link.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import { type Endpoint, isBroadcast, isMulticast } from './address.ts';
import type { Datagram, DatagramSocket } from './datagram-socket.ts';
import { EMPTY_PACKET, type PacketTransport, type Peer } from './packet-transport.ts';
import type { Ports } from './ports.ts';
import { shown } from './segment.ts';

/** A machine that receives datagrams. */
export interface Receiver extends Peer {
  readonly datagramPorts: Ports<DatagramSocket>;
}

/** Sends a datagram to one machine, where it arrives once, twice or never. */
export function sendDatagram(
  wires: PacketTransport,
  { socket, host, source }: { socket: DatagramSocket; host: Peer; source: Endpoint },
  receiver: Receiver,
  to: Endpoint,
  bytes: Uint8Array,
): void {
  const { marks } = socket;
  const content = { protocol: 'udp', ports: `${source.port} > ${to.port}`, ...shown(bytes) } as const;
  const scheduleArrival = (at: Nanos) => {
    const message =
      wires.listener?.sent(host.name, receiver.name, at === LOST ? null : at, content, bytes) ?? 0;
    if (at === LOST) return;
    const arrived = wires.carried(host, receiver, bytes);
    wires.at(at, () => {
      if (!receiver.powered) return;
      wires.listener?.received(message, host.name, receiver.name, content, arrived);
      if (deliver(receiver, to, { from: source, bytes: arrived, to: to.address, at, marks })) return;
      const icmpAt = wires.carry(receiver, host, EMPTY_PACKET);
      if (icmpAt !== LOST) wires.at(icmpAt, () => socket.unreachable());
    });
  };
  scheduleArrival(wires.carryDatagram(host, receiver, bytes));
  const duplicateAt = wires.again(host, receiver);
  if (duplicateAt !== LOST) scheduleArrival(duplicateAt);
}

/** Delivers a datagram to the matching sockets. Returns false if a unicast datagram has no receiver. */
function deliver(receiver: Receiver, to: Endpoint, datagram: Datagram): boolean {
  const sockets = receiver.datagramPorts.at(to.address, to.port).map(({ owner }) => owner!);
  const listening = sockets.filter((socket) => socket.accepts(datagram.from));
  if (!isMulticast(to.address) && !isBroadcast(to.address)) {
    listening[0]?.take(datagram);
    return listening.length > 0;
  }
  for (const socket of listening) if (socket.isAmong(to.address)) socket.take(datagram);
  return true;
}
