/** Bytes of a stream, taken in pieces of any length. */
export class ByteQueue {
  /** Bytes taken so far. */
  taken = 0;
  private readonly source: AsyncIterator<Buffer>;
  private rest: Buffer = Buffer.alloc(0);

  constructor(source: AsyncIterable<Buffer>) {
    this.source = source[Symbol.asyncIterator]();
  }

  /** The next bytes, at most `length`; empty at the end. */
  async some(length: number): Promise<Buffer> {
    while (this.rest.length === 0) {
      const { done, value } = await this.source.next();
      if (done === true) return this.rest;
      this.rest = value;
    }
    const part = this.rest.subarray(0, length);
    this.rest = this.rest.subarray(part.length);
    this.taken += part.length;
    return part;
  }

  /** Exactly so many bytes; undefined at the end. */
  async exactly(length: number): Promise<Buffer | undefined> {
    const parts: Buffer[] = [];
    for (let missing = length; missing > 0; ) {
      const part = await this.some(missing);
      if (part.length === 0) {
        if (parts.length === 0) return undefined;
        throw new Error('it ends amid an entry');
      }
      parts.push(part);
      missing -= part.length;
    }
    return parts.length === 1 ? parts[0] : Buffer.concat(parts);
  }

  /** So many bytes as they come. */
  async *pass(length: number): AsyncGenerator<Buffer> {
    for (let missing = length; missing > 0; ) {
      const part = await this.some(missing);
      if (part.length === 0) throw new Error('it ends amid an entry');
      missing -= part.length;
      yield part;
    }
  }

  /** Ends the stream, wherever it is. */
  async close(): Promise<void> {
    await this.source.return?.();
  }
}
