/** Reads a byte stream in pieces of any length. */
export class ByteQueue {
  /** Number of bytes consumed so far. */
  taken = 0;
  private readonly source: AsyncIterator<Buffer>;
  private buffered: Buffer = Buffer.alloc(0);

  constructor(source: AsyncIterable<Buffer>) {
    this.source = source[Symbol.asyncIterator]();
  }

  /** Reads up to `length` bytes. Returns an empty buffer at the end of the stream. */
  async some(length: number): Promise<Buffer> {
    while (this.buffered.length === 0) {
      const { done, value } = await this.source.next();
      if (done === true) return this.buffered;
      this.buffered = value;
    }
    const part = this.buffered.subarray(0, length);
    this.buffered = this.buffered.subarray(part.length);
    this.taken += part.length;
    return part;
  }

  /** Reads exactly `length` bytes. Returns undefined at the end of the stream, and throws on a partial read. */
  async exactly(length: number): Promise<Buffer | undefined> {
    const parts: Buffer[] = [];
    for (let missing = length; missing > 0;) {
      const part = await this.some(missing);
      if (part.length === 0) {
        if (parts.length === 0) return undefined;
        throw new Error('it ends in the middle of an entry');
      }
      parts.push(part);
      missing -= part.length;
    }
    return parts.length === 1 ? parts[0] : Buffer.concat(parts);
  }

  /** Yields the next `length` bytes as they arrive. */
  async *pass(length: number): AsyncGenerator<Buffer> {
    for (let missing = length; missing > 0;) {
      const part = await this.some(missing);
      if (part.length === 0) throw new Error('it ends in the middle of an entry');
      missing -= part.length;
      yield part;
    }
  }

  /** Closes the stream, even if it has unread data. */
  async close(): Promise<void> {
    await this.source.return?.();
  }
}
