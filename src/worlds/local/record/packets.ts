import { existsSync, readFileSync } from 'node:fs';
import { CLIENTS, type NodeId } from '../../../core/faults/fault.ts';

/** A packet with something in it, as it came to the switch. */
export interface Packet {
  /** Since the run began, ns. */
  readonly time: number;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly content: unknown;
}

const FILE_HEADER = 24;
const PACKET_HEADER = 16;
const TCP = 6;
const UDP = 17;
const FLAGS = ['FIN', 'SYN', 'RST'] as const;
/** Characters kept of what travels as text. */
const LONGEST = 400;

/** The packets of a capture, but for bare acknowledgements. `began`: when the run did, ms since 1970. */
export function packetsOf(file: string, nodes: readonly NodeId[], began: number): Packet[] {
  if (!existsSync(file)) return [];
  const bytes = readFileSync(file);
  const packets: Packet[] = [];
  for (let at = FILE_HEADER; at + PACKET_HEADER <= bytes.length; ) {
    const seconds = bytes.readUInt32LE(at);
    const nanos = bytes.readUInt32LE(at + 4);
    const length = bytes.readUInt32LE(at + 8);
    const packet = bytes.subarray(at + PACKET_HEADER, at + PACKET_HEADER + length);
    at += PACKET_HEADER + length;
    const content = contentOf(packet);
    const time = Math.round((seconds * 1e3 - began) * 1e6) + nanos;
    if (content === undefined || time < 0) continue;
    packets.push({ time, from: hostAt(packet, 12, nodes), to: hostAt(packet, 16, nodes), content });
  }
  return packets;
}

/** The last number of an address is that of the node, from 1 on. */
function hostAt(packet: Buffer, at: number, nodes: readonly NodeId[]): NodeId {
  return nodes[packet[at + 3]! - 1] ?? CLIENTS;
}

function contentOf(packet: Buffer): unknown {
  const begin = (packet[0]! & 15) * 4;
  const protocol = packet[9];
  if ((protocol !== TCP && protocol !== UDP) || packet.length < begin + 8) return undefined;
  const ports = `${packet.readUInt16BE(begin)} > ${packet.readUInt16BE(begin + 2)}`;
  const header = protocol === TCP ? (packet[begin + 12]! >> 4) * 4 : 8;
  const payload = packet.subarray(begin + header, packet.readUInt16BE(2));
  const name = protocol === TCP ? 'tcp' : 'udp';
  if (payload.length > 0) return { protocol: name, ports, bytes: payload.length, ...textOf(payload) };
  const flag = protocol === TCP ? FLAGS.find((_, bit) => packet[begin + 13]! & [1, 2, 4][bit]!) : undefined;
  return flag === undefined ? undefined : { protocol: name, ports, flag };
}

/** Shows bytes that are mostly text as such. */
function textOf(payload: Buffer): { readonly text?: string } {
  const text = payload.subarray(0, LONGEST).toString('latin1');
  const printable = text.match(/[\x20-\x7e\r\n\t]/g)?.length ?? 0;
  return printable > text.length * 0.85 ? { text } : {};
}
