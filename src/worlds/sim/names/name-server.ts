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
import { LIFETIME, type NameRecord, recordsOf } from './records.ts';

/** Address of the name server that each machine has for itself, as with Docker. Nobody else needs the port there. */
export const NAME_SERVER = '127.0.0.11';
export const PORT = 53;

/** Longest answer over UDP for clients that say nothing else (bytes), and the longest that it sends to any. */
const USUAL = 512;
const LONGEST_DATAGRAM = 4096;

/** Codes of answers (RFC 1035, 4.1.1; RFC 6891, 9). */
const MALFORMED = 1;
const NO_NAME = 3;
const NOT_IMPLEMENTED = 4;

/** Bits of the flags that say what is asked for; 0 in queries. */
const OPERATION = 15 << 11;

/** Bytes of a packet before its questions. */
const HEADER = 12;

/** Finds the records of a name; null: there is no such name. */
type Find = (name: string) => readonly NameRecord[] | null;

/** Starts the name server of a machine, over UDP and TCP. It belongs to the machine, not to its programs: faults of the network don't reach it, a pause of the programs doesn't stop it. */
export function serveNames(stack: NetworkStack): void {
  const find: Find = (name) => recordsOf(stack.names, name, stack.name);
  const claim = { address: NAME_SERVER, port: PORT, only6: false };

  const socket = new DatagramSocket(stack, { ...claim, owner: null }, true);
  stack.datagramPorts.redirect(socket.claim);
  socket.notifiesAlways = true;
  socket.onReady = () => {
    const query = socket.receive();
    if (query === null || typeof query === 'string') return;
    const answer = answerTo(query.bytes, find, 'udp');
    if (answer !== null) socket.send(answer, query.from);
  };

  const listener = new Listener(128);
  stack.ports.redirect({ ...claim, owner: listener });
  listener.notifiesAlways = true;
  listener.onReady = () => serveConnection(listener.accept()!, find);
}

/** Answers the queries of a connection, each of which has its length before it. */
function serveConnection(socket: StreamSocket, find: Find): void {
  let received: Uint8Array = new Uint8Array(0);
  const read = () => {
    const bytes = socket.read(65_536);
    if (bytes === 'EAGAIN') return;
    if (typeof bytes === 'string') return socket.close();
    received = Buffer.concat([received, bytes]);
    for (let end = endOf(received); end <= received.length; end = endOf(received)) {
      const answer = answerTo(received.subarray(2, end), find, 'tcp');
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

/** Where the first query of a connection ends. */
function endOf(received: Uint8Array): number {
  return received.length < 2 ? Number.POSITIVE_INFINITY : 2 + received[0]! * 256 + received[1]!;
}

/** The answer to a query; null if that is none. */
function answerTo(bytes: Uint8Array, find: Find, protocol: 'udp' | 'tcp'): Buffer | null {
  const query = read(bytes);
  if (query === null || query.type === 'response') return null;
  const { id = 0, flags = 0, questions = [], additionals = [] } = query;
  const extension = additionals.find((record) => record.type === 'OPT');
  const answer = (code: number, answers: Answer[] = [], more = 0) =>
    encode({
      ...{ type: 'response', id, questions, answers },
      flags: (flags & (OPERATION | RECURSION_DESIRED)) | RECURSION_AVAILABLE | more | code,
      ...(extension && { additionals: [{ ...extension, udpPayloadSize: LONGEST_DATAGRAM, options: [] }] }),
    });
  const [question] = questions;
  if ((flags & OPERATION) !== 0) return answer(NOT_IMPLEMENTED);
  if (question === undefined || questions.length > 1) return answer(MALFORMED);

  const { name, type } = question;
  const all = find(name);
  if (all === null) return answer(NO_NAME);
  const wanted = all.filter((record) => (type as string) === 'ANY' || record.type === type);
  const whole = answer(
    0,
    wanted.map((record) => ({ ...record, name, ttl: LIFETIME })),
  );
  const room = Math.min(Math.max(extension?.udpPayloadSize ?? USUAL, USUAL), LONGEST_DATAGRAM);
  return protocol === 'tcp' || whole.length <= room ? whole : answer(0, [], TRUNCATED_RESPONSE);
}

/** Decodes a packet. Of one that is damaged only the number is read; null: there is none. */
function read(bytes: Uint8Array): Packet | null {
  if (bytes.length < HEADER) return null;
  const packet = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  try {
    return decode(packet);
  } catch {
    return { type: (packet[2]! & 128) > 0 ? 'response' : 'query', id: packet.readUInt16BE(0) };
  }
}
