import { DatagramSocket } from '../sockets/datagram-socket.ts';
import { Listener } from '../sockets/listener.ts';
import type { NetworkStack } from '../sockets/network-stack.ts';
import type { StreamSocket } from '../sockets/stream-socket.ts';
import {
  type Answer,
  decode,
  encode,
  type Packet,
  RECURSION_AVAILABLE,
  RECURSION_DESIRED,
  TRUNCATED_RESPONSE,
} from './dns-packet.ts';
import { type NameRecord, recordsOf, TTL_SECONDS } from './records.ts';

/** The address of each machine's own DNS server, as in Docker. Programs do not otherwise use this address. */
export const NAME_SERVER = '127.0.0.11';
export const PORT = 53;

/** The default size limit of a UDP response, and the highest limit that a client can request with EDNS (bytes). */
const DEFAULT_UDP_LIMIT = 512;
const MAX_UDP_LIMIT = 4096;

/** Response codes (RFC 1035, 4.1.1; RFC 6891, 9). */
const FORMERR = 1;
const NXDOMAIN = 3;
const NOTIMP = 4;

/** The opcode bits of the flags. They are 0 in a standard query. */
const OPCODE_MASK = 15 << 11;

/** The size of the packet header. */
const HEADER_SIZE = 12;

/** Finds the records of a name. Returns null if the name does not exist. */
type FindRecords = (name: string) => readonly NameRecord[] | null;

/** Starts a machine's DNS server on UDP and TCP. It is part of the machine, so network faults and pauses of the programs do not affect it. */
export function serveNames(stack: NetworkStack): void {
  const find: FindRecords = (name) => recordsOf(stack.names, name, stack.name);
  const claim = { address: NAME_SERVER, port: PORT, only6: false };

  const socket = new DatagramSocket(stack, { ...claim, owner: null }, true);
  stack.datagramPorts.redirect(socket.claim);
  socket.notifiesAlways = true;
  socket.onReady = () => {
    const query = socket.receive();
    if (query === null || typeof query === 'string') return;
    const answer = responseTo(query.bytes, find, 'udp');
    if (answer !== null) socket.send(answer, query.from);
  };

  const listener = new Listener(128);
  stack.ports.redirect({ ...claim, owner: listener });
  listener.notifiesAlways = true;
  listener.onReady = () => serveConnection(listener.accept()!, find);
}

/** Serves the length-prefixed queries of a TCP connection. */
function serveConnection(socket: StreamSocket, find: FindRecords): void {
  let received: Uint8Array = new Uint8Array(0);
  const read = () => {
    const bytes = socket.read(65_536);
    if (bytes === 'EAGAIN') return;
    if (typeof bytes === 'string') return socket.close();
    received = Buffer.concat([received, bytes]);
    for (let end = queryEnd(received); end <= received.length; end = queryEnd(received)) {
      const answer = responseTo(received.subarray(2, end), find, 'tcp');
      received = received.subarray(end);
      if (answer === null) return socket.reset();
      const length = Buffer.alloc(2);
      length.writeUInt16BE(answer.length);
      socket.write(Buffer.concat([length, answer]));
    }
    read();
  };
  socket.onReady = read;
  read();
}

/** The end offset of the first query in the buffer. Infinite if its length is not known yet. */
function queryEnd(received: Uint8Array): number {
  return received.length < 2 ? Number.POSITIVE_INFINITY : 2 + received[0]! * 256 + received[1]!;
}

/** The response to a packet, or null if the packet is not a query. */
function responseTo(bytes: Uint8Array, find: FindRecords, protocol: 'udp' | 'tcp'): Buffer | null {
  const query = read(bytes);
  if (query === null || query.type === 'response') return null;
  const { id = 0, flags = 0, questions = [], additionals = [] } = query;
  const edns = additionals.find((record) => record.type === 'OPT');
  const answer = (code: number, answers: Answer[] = [], extraFlags = 0) =>
    encode({
      type: 'response',
      id,
      questions,
      answers,
      flags: (flags & (OPCODE_MASK | RECURSION_DESIRED)) | RECURSION_AVAILABLE | extraFlags | code,
      ...(edns && { additionals: [{ ...edns, udpPayloadSize: MAX_UDP_LIMIT, options: [] }] }),
    });
  const [question] = questions;
  if ((flags & OPCODE_MASK) !== 0) return answer(NOTIMP);
  if (question === undefined || questions.length > 1) return answer(FORMERR);

  const { name, type } = question;
  const records = find(name);
  if (records === null) return answer(NXDOMAIN);
  const matching = records.filter((record) => (type as string) === 'ANY' || record.type === type);
  const response = answer(
    0,
    matching.map((record) => ({ ...record, name, ttl: TTL_SECONDS })),
  );
  const sizeLimit = Math.min(
    Math.max(edns?.udpPayloadSize ?? DEFAULT_UDP_LIMIT, DEFAULT_UDP_LIMIT),
    MAX_UDP_LIMIT,
  );
  return protocol === 'tcp' || response.length <= sizeLimit ? response : answer(0, [], TRUNCATED_RESPONSE);
}

/** Decodes a packet. For a malformed packet, only the ID and the type are read. Returns null if even the header is incomplete. */
function read(bytes: Uint8Array): Packet | null {
  if (bytes.length < HEADER_SIZE) return null;
  const packet = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  try {
    return decode(packet);
  } catch {
    return { type: (packet[2]! & 128) > 0 ? 'response' : 'query', id: packet.readUInt16BE(0) };
  }
}
