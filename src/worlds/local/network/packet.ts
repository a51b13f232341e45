/** Parsing and construction of IPv4, UDP and TCP packets for the switch (RFC 791, 768, 9293). */

const IPPROTO_TCP = 6;
const IPPROTO_UDP = 17;
const TH_FIN = 0x01;
const TH_SYN = 0x02;
const TH_RST = 0x04;
const TH_ACK = 0x10;

/** Returns the source address as a 32-bit number. */
export function source(packet: Uint8Array): number {
  return u32(packet, 12);
}

export function destination(packet: Uint8Array): number {
  return u32(packet, 16);
}

export function isIpv4(packet: Uint8Array): boolean {
  return packet.length >= 20 && packet[0]! >> 4 === 4;
}

/** The fields of a TCP segment that connection tracking needs. */
export interface Segment {
  readonly fromPort: number;
  readonly toPort: number;
  /** The sequence number after this segment. */
  readonly end: number;
  /** The acknowledgement number; null without the ACK flag, as in an initial SYN. */
  readonly expects: number | null;
  /** Whether the SYN flag is set. */
  readonly begins: boolean;
  /** `reset` for an RST, `finished` for a FIN. */
  readonly ends: 'reset' | 'finished' | null;
}

/** Parses a TCP segment. Returns null for other packets. */
export function segmentIn(packet: Uint8Array): Segment | null {
  const at = transportOffset(packet, IPPROTO_TCP, 20);
  if (at === null) return null;
  const flags = packet[at + 13]!;
  return {
    fromPort: u16(packet, at),
    toPort: u16(packet, at + 2),
    end: (u32(packet, at + 4) + sequenceLength(packet, at)) >>> 0,
    expects: (flags & TH_ACK) === 0 ? null : u32(packet, at + 8),
    begins: (flags & TH_SYN) !== 0,
    ends: (flags & TH_RST) !== 0 ? 'reset' : (flags & TH_FIN) !== 0 ? 'finished' : null,
  };
}

/** Builds an RST, which `to` accepts if `sequence` is the number that it expects next. */
export function resetWith(
  sequence: number,
  from: { readonly address: number; readonly port: number },
  to: { readonly address: number; readonly port: number },
): Uint8Array {
  return tcpSegment(from.address, to.address, from.port, to.port, {
    sequence,
    acknowledgement: 0,
    flags: TH_RST,
  });
}

/**
 * Builds resets for both endpoints of a packet's connection. Returns null if the packet is not TCP or is itself an RST.
 */
export function resets(
  packet: Uint8Array,
): { readonly toSender: Uint8Array; readonly toReceiver: Uint8Array | null } | null {
  const segment = transportOffset(packet, IPPROTO_TCP, 20);
  if (segment === null) return null;
  const flags = packet[segment + 13]!;
  if ((flags & TH_RST) !== 0) return null;
  const [from, to] = [source(packet), destination(packet)];
  const [fromPort, toPort] = [u16(packet, segment), u16(packet, segment + 2)];
  const sequence = u32(packet, segment + 4);
  const length = sequenceLength(packet, segment);
  // RFC 9293, 3.10.7.1: if the segment has an ACK, the RST uses that as its sequence number. Otherwise it acknowledges
  // the segment.
  const hasAck = (flags & TH_ACK) !== 0;
  const toSender = tcpSegment(to, from, toPort, fromPort, {
    sequence: hasAck ? u32(packet, segment + 8) : 0,
    acknowledgement: hasAck ? 0 : sequence + length,
    flags: hasAck ? TH_RST : TH_RST | TH_ACK,
  });
  // The receiver accepts this RST because it has the sequence number of the dropped packet.
  const isInitialSyn = (flags & TH_SYN) !== 0 && !hasAck;
  const reset = { sequence, acknowledgement: 0, flags: TH_RST };
  return { toSender, toReceiver: isInitialSyn ? null : tcpSegment(from, to, fromPort, toPort, reset) };
}

/**
 * Returns the TCP or UDP payload, or an empty array for other packets. Only the payload is worth corrupting: a flipped
 * header bit amounts to packet loss.
 */
export function payloadOf(packet: Uint8Array): Uint8Array {
  const tcp = transportOffset(packet, IPPROTO_TCP, 20);
  if (tcp !== null) return packet.subarray(tcp + (packet[tcp + 12]! >> 4) * 4);
  const udp = transportOffset(packet, IPPROTO_UDP, 8);
  return packet.subarray(udp === null ? packet.length : udp + 8);
}

/** Recomputes the TCP or UDP checksum, to model corruption that the checksum fails to detect. */
export function fixChecksum(packet: Uint8Array): void {
  const tcp = transportOffset(packet, IPPROTO_TCP, 20);
  const udp = transportOffset(packet, IPPROTO_UDP, 8);
  if (tcp !== null) putChecksum(packet, tcp, IPPROTO_TCP, tcp + 16);
  // In UDP, 0 means no checksum.
  else if (udp !== null && u16(packet, udp + 6) !== 0) putChecksum(packet, udp, IPPROTO_UDP, udp + 6);
}

/** Returns a segment's length in sequence numbers: one per payload byte, and one each for SYN and FIN. */
function sequenceLength(packet: Uint8Array, segment: number): number {
  const flags = packet[segment + 13]!;
  const payload = packet.length - segment - (packet[segment + 12]! >> 4) * 4;
  return payload + ((flags & TH_SYN) === 0 ? 0 : 1) + ((flags & TH_FIN) === 0 ? 0 : 1);
}

/** Returns the offset of the transport header. Null for another protocol, a fragment, or a truncated packet. */
function transportOffset(packet: Uint8Array, protocol: number, minHeaderBytes: number): number | null {
  const header = (packet[0]! & 15) * 4;
  const fragment = u16(packet, 6) & 0x3fff;
  if (packet[9] !== protocol || fragment !== 0 || packet.length < header + minHeaderBytes) return null;
  return header;
}

function tcpSegment(
  from: number,
  to: number,
  fromPort: number,
  toPort: number,
  tcp: { readonly sequence: number; readonly acknowledgement: number; readonly flags: number },
): Uint8Array {
  const packet = new Uint8Array(40);
  const view = new DataView(packet.buffer);
  view.setUint8(0, 0x45);
  view.setUint16(2, packet.length);
  view.setUint8(8, 64);
  view.setUint8(9, IPPROTO_TCP);
  view.setUint32(12, from);
  view.setUint32(16, to);
  view.setUint16(10, complement(sum(packet, 0, 20, 0)));
  view.setUint16(20, fromPort);
  view.setUint16(22, toPort);
  view.setUint32(24, tcp.sequence);
  view.setUint32(28, tcp.acknowledgement);
  view.setUint8(32, 5 << 4);
  view.setUint8(33, tcp.flags);
  putChecksum(packet, 20, IPPROTO_TCP, 36);
  return packet;
}

/** Writes the checksum of the segment and its pseudo header of addresses, protocol and length (RFC 9293, 3.1). */
function putChecksum(packet: Uint8Array, segment: number, protocol: number, at: number): void {
  packet[at] = 0;
  packet[at + 1] = 0;
  const pseudo = sum(packet, 12, 20, protocol + packet.length - segment);
  const checksum = complement(sum(packet, segment, packet.length, pseudo));
  // UDP sends a computed checksum of 0 as 0xffff, because 0 means no checksum.
  const written = checksum === 0 && protocol === IPPROTO_UDP ? 0xffff : checksum;
  packet[at] = written >> 8;
  packet[at + 1] = written & 0xff;
}

function sum(bytes: Uint8Array, from: number, to: number, start: number): number {
  let total = start;
  for (let i = from; i + 1 < to; i += 2) total += u16(bytes, i);
  return (to - from) % 2 === 0 ? total : total + (bytes[to - 1]! << 8);
}

function complement(total: number): number {
  let folded = total;
  while (folded > 0xffff) folded = (folded & 0xffff) + (folded >>> 16);
  return ~folded & 0xffff;
}

function u16(bytes: Uint8Array, at: number): number {
  return (bytes[at]! << 8) | bytes[at + 1]!;
}

function u32(bytes: Uint8Array, at: number): number {
  return ((u16(bytes, at) << 16) | u16(bytes, at + 2)) >>> 0;
}
