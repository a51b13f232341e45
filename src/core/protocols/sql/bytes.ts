/** A decoder gives up at a longer message. */
export const MAX_MESSAGE = 2 ** 26;

/** The rest of a connection cannot be decoded. The message is a clause for `onOpaque`. */
export class Undecodable extends Error {}

/** Collects the bytes of a stream until a message is complete. It copies each byte at most twice. */
export class ByteQueue {
  length = 0;
  private chunks: Buffer[] = [];

  push(bytes: Uint8Array): void {
    this.chunks.push(Buffer.from(bytes));
    this.length += bytes.length;
  }

  /** Returns the first `count` bytes without removing them, or undefined if there are fewer. */
  peek(count: number): Buffer | undefined {
    if (this.length < count) return undefined;
    if ((this.chunks[0]?.length ?? -1) < count) this.chunks = [Buffer.concat(this.chunks)];
    return this.chunks[0]!.subarray(0, count);
  }

  take(count: number): Buffer | undefined {
    const bytes = this.peek(count);
    if (bytes === undefined) return undefined;
    if (this.chunks[0]!.length === count) this.chunks.shift();
    else this.chunks[0] = this.chunks[0]!.subarray(count);
    this.length -= count;
    return bytes;
  }
}

/** Reads the fields of a message. Its methods throw a `RangeError` at the end of the message. */
export class Fields {
  private readonly message: Buffer;
  private at: number;

  constructor(message: Buffer, start = 0) {
    this.message = message;
    this.at = start;
  }

  get remaining(): number {
    return this.message.length - this.at;
  }

  bytes(count = this.remaining): Buffer {
    if (count < 0 || count > this.remaining) throw new RangeError('a message is too short');
    this.at += count;
    return this.message.subarray(this.at - count, this.at);
  }

  /** Reads a string that ends with a zero byte. */
  string(): string {
    const bytes = this.bytes(this.message.indexOf(0, this.at) + 1 - this.at || -1);
    return bytes.toString('utf8', 0, bytes.length - 1);
  }

  bigEndian(size: number): number {
    return this.bytes(size).readUIntBE(0, size);
  }

  littleEndian(size: number): number {
    return this.bytes(size).readUIntLE(0, size);
  }
}

/** Returns the clause for `onOpaque` that explains an error of a decoder. */
export function reasonOf(error: unknown): string {
  return error instanceof Undecodable ? error.message : 'it has a malformed message';
}
