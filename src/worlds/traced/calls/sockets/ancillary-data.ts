import { ANY, ANY6, isVersion6 } from '../../../sim/sockets/address.ts';
import { type Datagram, type Marks, UNMARKED } from '../../../sim/sockets/datagram-socket.ts';
import { DatagramDescription } from '../../descriptors/datagrams.ts';
import type { Socket } from '../../descriptors/socket.ts';
import {
  AF_INET,
  AF_INET6,
  AF_UNIX,
  addressOfBytes,
  bytesOfAddress,
} from '../../descriptors/socket-address.ts';
import { CallError } from '../../kernel/call-error.ts';
import { ERRNO } from '../../kernel/errno.ts';
import { ETHERNET_INDEX, LOOPBACK_INDEX } from '../../kernel/interfaces.ts';
import type { Kernel, Thread } from '../../kernel/kernel.ts';
import { USER } from '../../kernel/user.ts';
import type { Identity, Ids } from '../../kernel/users/credentials.ts';
import { CONTROL_MESSAGES, keyOf, SOL_IP, SOL_IPV6, SOL_SOCKET, SOL_UDP } from '../allow-lists/sockets.ts';
import {
  type Control,
  type ControlMessage,
  type ControlWriter,
  controlMessages,
} from './control-messages.ts';

// The options that request ancillary data with each received message.
const TIMESTAMPS = [29, 63];
const PRECISE_TIMESTAMPS = [35, 64];
const SO_PASSCRED = 16;
const SCM_CREDENTIALS = 2;
const [IP_PKTINFO, IP_RECVTOS, IP_RECVTTL] = [8, 13, 12];
const [IPV6_RECVPKTINFO, IPV6_RECVTCLASS, IPV6_RECVHOPLIMIT] = [49, 66, 51];

const IPV6_PKTINFO = 50;

const ANCILLARY_OPTIONS: ReadonlyMap<number, readonly number[]> = new Map([
  [SOL_SOCKET, [...TIMESTAMPS, ...PRECISE_TIMESTAMPS, SO_PASSCRED]],
  [SOL_IP, [IP_PKTINFO, IP_RECVTOS, IP_RECVTTL]],
  [SOL_IPV6, [IPV6_RECVPKTINFO, IPV6_RECVTCLASS, IPV6_RECVHOPLIMIT]],
]);

export function isTimestampOption(level: number, option: number): boolean {
  return level === SOL_SOCKET && [...TIMESTAMPS, ...PRECISE_TIMESTAMPS].includes(option);
}

/** Turns a request for ancillary data on or off. Returns false for any other option. */
export function setAncillaryOption(
  socket: Socket,
  { level, option, isOn }: { readonly level: number; readonly option: number; readonly isOn: boolean },
): boolean {
  if (!ANCILLARY_OPTIONS.get(level)?.includes(option)) return false;
  socket.ancillaryOptions ??= new Set();
  if (isOn) socket.ancillaryOptions.add(keyOf(level, option));
  else socket.ancillaryOptions.delete(keyOf(level, option));
  return true;
}

/** IP header fields that a program can set: IP_TOS, IP_TTL, IPV6_TCLASS, IPV6_UNICAST_HOPS and IPV6_HOPLIMIT. */
const HEADER_OPTIONS: ReadonlyMap<number, { readonly version: 4 | 6; readonly field: keyof Marks }> = new Map(
  [
    [keyOf(SOL_IP, 1), { version: 4, field: 'service' }],
    [keyOf(SOL_IP, 2), { version: 4, field: 'hops' }],
    [keyOf(SOL_IPV6, 67), { version: 6, field: 'service' }],
    [keyOf(SOL_IPV6, 16), { version: 6, field: 'hops' }],
    [keyOf(SOL_IPV6, 52), { version: 6, field: 'hops' }],
  ],
);

/** Sets an IP header field for the socket or, with `once`, only for its next datagram. */
export function setHeaderField(
  socket: DatagramDescription,
  { level, type, content }: ControlMessage,
  once = false,
): void {
  const header = HEADER_OPTIONS.get(keyOf(level, type));
  if (header === undefined || content.length === 0) return;
  const { version, field } = header;
  const value = content.length < 4 ? content[0]! : content.readInt32LE(0);
  const marks = once ? socket.next.marks : socket.marks[version];
  marks[field] = value < 0 ? UNMARKED[field] : value;
}

/** Checks the control messages of an outgoing message, and applies those that describe a datagram. */
export function applyControlMessages(thread: Thread, socket: Socket, control: Control): void {
  const { network } = thread.process.machine;
  const isUdp = socket instanceof DatagramDescription;
  if (isUdp) socket.next = { marks: {} };
  for (const message of controlMessages(thread, control)) {
    const { level, type, content } = message;
    // Linux ignores the messages of other protocols.
    if (level !== SOL_SOCKET && !(isUdp && [SOL_IP, SOL_IPV6, SOL_UDP].includes(level))) continue;
    CONTROL_MESSAGES.check(thread, keyOf(level, type));
    if (isUdp) setHeaderField(socket, message, true);
    if (level === SOL_SOCKET && type === SCM_CREDENTIALS) checkCredentials(thread, content);
    if (!isUdp) continue;
    if (level === SOL_UDP) socket.next.segmentSize = contentOf(message, 2).readUInt16LE(0);
    const source = sourceIn(message);
    if (source === null) continue;
    if (!network.has(source)) throw new CallError(level === SOL_IP ? ERRNO.ENETUNREACH : ERRNO.EINVAL);
    socket.next.source = source;
  }
}

function contentOf({ content }: ControlMessage, length: number): Buffer {
  if (content.length !== length) throw new CallError(ERRNO.EINVAL);
  return content;
}

/** The source address that an IP_PKTINFO or IPV6_PKTINFO message chooses, or null. */
function sourceIn(message: ControlMessage): string | null {
  const key = keyOf(message.level, message.type);
  let source = ANY;
  if (key === keyOf(SOL_IP, IP_PKTINFO)) source = addressOfBytes(contentOf(message, 12).subarray(4, 8));
  if (key === keyOf(SOL_IPV6, IPV6_PKTINFO)) source = addressOfBytes(contentOf(message, 20).subarray(0, 16));
  return source === ANY || source === ANY6 ? null : source;
}

/** Fails the call unless an SCM_CREDENTIALS message has the sender's own credentials, which are the only ones that Momus passes on. */
function checkCredentials({ process, credentials }: Thread, content: Buffer): void {
  if (content.length !== 12) throw new CallError(ERRNO.EINVAL);
  const isOwn = ({ real, effective, saved }: Ids, at: number) =>
    [real, effective, saved].includes(content.readUInt32LE(at));
  if (content.readInt32LE(0) !== process.id || !isOwn(credentials.user, 4) || !isOwn(credentials.group, 8))
    throw new CallError(ERRNO.EPERM);
}

/** Writes the requested ancillary data for the message just received (ip(7), ipv6(7), unix(7)). */
export function writeAncillaryData(thread: Thread, socket: Socket, control: ControlWriter): void {
  const { ancillaryOptions } = socket;
  if (ancillaryOptions === undefined) return;
  const { machine } = thread.process;
  if (socket.family === AF_UNIX && ancillaryOptions.has(keyOf(SOL_SOCKET, SO_PASSCRED)))
    control.put(SOL_SOCKET, SCM_CREDENTIALS, encodeUcred(socket.sender ?? socket.peer));
  if (!(socket instanceof DatagramDescription) || socket.last === null) return;
  const { last } = socket;
  putTimestamp(machine, socket, control);
  const wants = (level: number, option: number) => ancillaryOptions.has(keyOf(level, option));
  const { service, hops } = last.marks;
  const interfaceIndex = encodeInts(interfaceIndexOf(machine, last.to));
  if (socket.family === AF_INET6 && wants(SOL_IPV6, IPV6_RECVPKTINFO))
    control.put(SOL_IPV6, IPV6_PKTINFO, Buffer.concat([bytesOfAddress(AF_INET6, last.to), interfaceIndex]));
  if (isVersion6(last.to)) {
    if (wants(SOL_IPV6, IPV6_RECVHOPLIMIT)) control.put(SOL_IPV6, 52, encodeInts(hops));
    if (wants(SOL_IPV6, IPV6_RECVTCLASS)) control.put(SOL_IPV6, 67, encodeInts(service));
    return;
  }
  // A reply to a multicast or a broadcast comes from the machine's own address.
  const local = machine.network.has(last.to) ? last.to : machine.network.address;
  const addresses = [local, last.to].map((address) => bytesOfAddress(AF_INET, address));
  if (wants(SOL_IP, IP_PKTINFO))
    control.put(SOL_IP, IP_PKTINFO, Buffer.concat([interfaceIndex, ...addresses]));
  if (wants(SOL_IP, IP_RECVTTL)) control.put(SOL_IP, 2, encodeInts(hops));
  if (wants(SOL_IP, IP_RECVTOS)) control.put(SOL_IP, 1, Uint8Array.of(service));
}

/** Writes the arrival time on the machine's clock (SO_TIMESTAMP, SO_TIMESTAMPNS). */
function putTimestamp(
  machine: Kernel,
  { ancillaryOptions, last }: DatagramDescription,
  control: ControlWriter,
): void {
  for (const option of [...TIMESTAMPS, ...PRECISE_TIMESTAMPS]) {
    if (!ancillaryOptions?.has(keyOf(SOL_SOCKET, option))) continue;
    const now = machine.readClock(0);
    const nanos = now.readBigInt64LE(0) * 1_000_000_000n + now.readBigInt64LE(8);
    const arrived = nanos - BigInt(machine.now - last!.at);
    const unit = PRECISE_TIMESTAMPS.includes(option) ? 1n : 1_000n;
    const time = BigInt64Array.of(arrived / 1_000_000_000n, (arrived % 1_000_000_000n) / unit);
    control.put(SOL_SOCKET, option, new Uint8Array(time.buffer));
  }
}

/** The index of the interface that receives datagrams for this address. */
function interfaceIndexOf({ network }: Kernel, to: Datagram['to']): number {
  return network.has(to) && to !== network.address ? LOOPBACK_INDEX : ETHERNET_INDEX;
}

/** `struct ucred` (unix(7)). */
export function encodeUcred(identity: Identity | null | undefined): Uint8Array {
  return encodeInts(identity?.id ?? 0, identity?.user ?? USER, identity?.group ?? USER);
}

export const encodeInts = (...numbers: readonly number[]): Uint8Array =>
  new Uint8Array(Int32Array.from(numbers).buffer);
