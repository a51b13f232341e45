// The packet formats are in the "Client/Server Protocol" chapters of MySQL's and MariaDB's documentation.
import { ByteQueue, Fields, MAX_MESSAGE, Undecodable } from '../sql/bytes.ts';

/** The capability flags that change the format of packets. */
export const CAPABILITY = {
  mysql: 1,
  withDatabase: 8,
  compress: 0x20,
  protocol41: 0x200,
  tls: 0x800,
  secureConnection: 0x8000,
  multiStatements: 1 << 16,
  multiResults: 1 << 17,
  pluginAuth: 1 << 19,
  longAuthData: 1 << 21,
  deprecateEof: 1 << 24,
  optionalMetadata: 1 << 25,
  zstd: 1 << 26,
  queryAttributes: 1 << 27,
} as const;

/** A capability in MariaDB's second set of flags. */
export const CACHE_METADATA = 16;

export const STATUS = { inTransaction: 1, autocommit: 2, moreResults: 8, cursorExists: 0x40 } as const;

/** The first bytes of responses. */
export const OK = 0;
export const LOCAL_FILE = 0xfb;
export const EOF = 0xfe;
export const ERROR = 0xff;

/** A packet of this length continues in the next packet. */
const FULL = 0xff_ffff;

export interface Packet {
  readonly sequence: number;
  readonly payload: Buffer;
}

/** Splits one direction of a connection into packets, and joins the parts of long packets. */
export class Packets extends ByteQueue {
  private parts: Packet[] = [];

  next(limit = MAX_MESSAGE): Packet | undefined {
    for (;;) {
      const length = this.peek(4)?.readUIntLE(0, 3);
      if (length === undefined) return undefined;
      if (this.parts.length * FULL + length > limit)
        throw new Undecodable(`it has a message of more than ${limit / 2 ** 20} MiB`);
      const bytes = this.take(4 + length);
      if (bytes === undefined) return undefined;
      this.parts.push({ sequence: bytes[3]!, payload: bytes.subarray(4) });
      if (length === FULL) continue;
      const parts = this.parts.splice(0);
      return parts.length === 1
        ? parts[0]
        : { ...parts[0]!, payload: Buffer.concat(parts.map(({ payload }) => payload)) };
    }
  }
}

/** Encodes a packet of less than 16 MiB. */
export function packet(sequence: number, ...parts: readonly (string | Uint8Array)[]): Buffer {
  const bytes = Buffer.concat([Buffer.of(0, 0, 0, sequence), ...parts.map((part) => Buffer.from(part))]);
  bytes.writeUIntLE(bytes.length - 4, 0, 3);
  return bytes;
}

/** Reads a length-encoded integer. NULL is -1. */
export function lengthIn(fields: Fields): number {
  const first = fields.littleEndian(1);
  if (first <= 0xfb) return first === 0xfb ? -1 : first;
  return first === 0xfe ? Number(fields.bytes(8).readBigUInt64LE()) : fields.littleEndian(first - 0xfa);
}

/** Reads a length-encoded string. */
export function valueIn(fields: Fields): Buffer | null {
  const length = lengthIn(fields);
  return length < 0 ? null : fields.bytes(length);
}

/** Whether a packet ends a list of rows. A row that begins with the same byte has at least 16 MiB. */
export function isEnd(payload: Buffer): boolean {
  return payload[0] === EOF && payload.length < FULL;
}

/** Reads an OK packet. */
export function okIn(payload: Buffer): { rows: number; status: number } {
  const fields = new Fields(payload, 1);
  const [rows] = [lengthIn(fields), lengthIn(fields)];
  return { rows, status: fields.littleEndian(2) };
}

/** Reads an ERR packet. */
export function errorIn(payload: Buffer): { code: number; text: string } {
  return { code: payload.readUInt16LE(1), text: payload.toString('utf8', 3).replace(/^#.{5}/, '') };
}

/** Reads the server's first packet. `extensions` are MariaDB's capabilities. */
export function greetingIn(payload: Buffer): {
  capabilities: number;
  extensions: number;
  scramble: Buffer;
  plugin: string;
} {
  const fields = new Fields(payload, 1);
  fields.string();
  const fixed = fields.bytes(31);
  const capabilities = fixed.readUInt16LE(13) | (fixed.readUInt16LE(18) << 16);
  const scramble = Buffer.concat([
    fixed.subarray(4, 12),
    fields.bytes(Math.max(13, fixed[20]! - 8)).subarray(0, 12),
  ]);
  const extensions = capabilities & CAPABILITY.mysql ? 0 : fixed.readUInt32LE(27);
  return { capabilities, extensions, scramble, plugin: fields.bytes().toString().split('\0')[0]! };
}
