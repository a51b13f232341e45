import { LOST } from '../../../core/faults/link.ts';
import type { End } from './end.ts';
import { EMPTY_PACKET, type PacketTransport } from './packet-transport.ts';

/** The result of a probe: an acknowledgement (`alive`), a reset because the peer has no such connection (`unknown`), or nothing (`silent`). */
export type ProbeResult = 'alive' | 'unknown' | 'silent';

/** Sends an empty packet. The result is available immediately, since both ends live in one process. */
export function probe(wires: PacketTransport, from: End, to: End): ProbeResult {
  const passes = (sender: End, receiver: End) =>
    wires.faultless(sender.host, receiver.host) ||
    wires.carry(sender.host, receiver.host, EMPTY_PACKET) !== LOST;
  if (!passes(from, to) || !to.host.powered || !passes(to, from)) return 'silent';
  return to.isOpen ? 'alive' : 'unknown';
}
