// The message formats are in the chapter "Frontend/Backend Protocol" of PostgreSQL's manual.
import { type ByteQueue, Fields, MAX_MESSAGE, Undecodable } from '../sql/bytes.ts';

/** The codes with which a client's first message begins, besides the protocol version. */
export const CANCEL_REQUEST = 80_877_102;
export const SSL_REQUEST = 80_877_103;
export const GSS_REQUEST = 80_877_104;

export const PROTOCOL_3 = 196_608;

/** The server's own limit for a startup message. */
export const MAX_STARTUP = 10_000;

export interface Message {
  readonly type: string;
  readonly fields: Fields;
}

/** Removes the next message from a queue, if it is complete. */
export function takeMessage(queue: ByteQueue, limit = MAX_MESSAGE): Message | undefined {
  const length = queue.peek(5)?.readUInt32BE(1);
  if (length === undefined) return undefined;
  if (length < 4) throw new RangeError('a message is too short');
  if (length > limit) throw new Undecodable(`it has a message of more than ${limit / 2 ** 20} MiB`);
  const bytes = queue.take(1 + length);
  return bytes && { type: String.fromCharCode(bytes[0]!), fields: new Fields(bytes, 5) };
}

/** Encodes a message. The type of a startup message is empty, and a number has four bytes. */
export function message(type: string, ...parts: readonly (string | number | Buffer)[]): Buffer {
  const body = Buffer.concat(
    parts.map((part) => (typeof part === 'number' ? int32(part) : Buffer.from(part))),
  );
  return Buffer.concat([Buffer.from(type), int32(body.length + 4), body]);
}

/** Reads a value that follows its length. */
export function valueIn(fields: Fields): Buffer | null {
  const length = fields.bigEndian(4) | 0;
  return length < 0 ? null : fields.bytes(length);
}

/** Reads a list that follows its length. */
export function listIn<T>(fields: Fields, read: () => T): T[] {
  return Array.from({ length: fields.bigEndian(2) }, read);
}

/** Reads an ErrorResponse. */
export function errorIn(fields: Fields): { code: string; text: string; isFatal: boolean } {
  const parts = new Map<string, string>();
  for (let part = fields.string(); part !== ''; part = fields.string()) parts.set(part[0]!, part.slice(1));
  const isFatal = /FATAL|PANIC/.test(parts.get('V') ?? parts.get('S') ?? '');
  return { code: parts.get('C') ?? '', text: parts.get('M') ?? '', isFatal };
}

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}
