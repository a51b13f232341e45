/** Reads little-endian data in sequence. A read beyond the end throws a `RangeError`. Numbers above 2^53 are rounded. */
export class Cursor {
  readonly bytes: Buffer;
  // The initial value lets V8 store an integer, which is much faster.
  at = 0;

  constructor(bytes: Buffer, at: number) {
    this.bytes = bytes;
    this.at = at;
  }

  byte(): number {
    const value = this.bytes[this.at++];
    if (value === undefined) throw new RangeError('the DWARF data is truncated');
    return value;
  }

  /** Reads an unsigned integer of `size` bytes. */
  uint(size: number): number {
    const { bytes, at } = this;
    if (size === 1) return this.byte();
    if (size === 2) return this.byte() | (this.byte() << 8);
    if (size === 4 && bytes[at + 3]! < 0x40) {
      this.at += 4;
      return bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
    }
    let value = 0;
    for (let i = 0, weight = 1; i < size; i++, weight *= 256) value += this.byte() * weight;
    return value;
  }

  /** Reads an unsigned LEB128 number. */
  uleb(): number {
    let value = 0;
    for (let shift = 0; shift < 28; shift += 7) {
      const byte = this.byte();
      value |= (byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
    for (let weight = 2 ** 28; weight < 2 ** 140; weight *= 128) {
      const byte = this.byte();
      value += (byte & 0x7f) * weight;
      if (byte < 0x80) return value;
    }
    throw new RangeError('a number in the DWARF data is too long');
  }

  /** Reads a signed LEB128 number. */
  sleb(): number {
    const start = this.at;
    const value = this.uleb();
    return this.bytes[this.at - 1]! & 0x40 ? value - 128 ** (this.at - start) : value;
  }

  skipString(): void {
    while (this.byte() !== 0);
  }

  string(): string {
    const start = this.at;
    this.skipString();
    return this.bytes.toString('utf8', start, this.at - 1);
  }

  /** Reads the length that begins a unit or a line table. It also selects the 32-bit or the 64-bit format (DWARF 5, section 7.4). */
  initialLength(): { end: number; offsetSize: number } {
    const short = this.uint(4);
    const is64 = short === 0xffffffff;
    const length = is64 ? this.uint(8) : short;
    if (this.at + length > this.bytes.length) throw new RangeError('the DWARF data is truncated');
    return { end: this.at + length, offsetSize: is64 ? 8 : 4 };
  }
}
