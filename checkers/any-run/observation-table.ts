/** An observation that later observations are compared with. */
export interface StoredObservation {
  readonly node: string;
  readonly time: number;
  readonly value: string;
}

/** The byte offsets of a record's fields. Its text is the key followed by the value; their lengths count characters. */
const FIELD = { time: 0, node: 8, keyLength: 10, valueLength: 12, width: 15, text: 16 };

/** An address has the page's number in its high bits, and the offset in its low bits. A larger record gets its own page. */
const PAGE_SIZE = 1 << 16;
const MAX_PAGES = 2 ** 32 / PAGE_SIZE;
const MAX_LOAD = 0.75;

/**
 * Maps keys to observations. A run may have millions, so they are packed into buffers, which takes less than half the memory of
 * a `Map` of strings. This is a hash table with linear probing.
 */
export class ObservationTable {
  /** The first page is empty, so the address 0 marks a free slot. */
  private readonly pages = [Buffer.alloc(0)];
  private readonly nodes: string[] = [];
  private addresses = new Uint32Array(16);
  private hashes = new Int32Array(16);
  private size = 0;
  /** The bytes in use in the last page. */
  private used = 0;

  get(key: string): StoredObservation | undefined {
    const address = this.addresses[this.slotOf(key, hashOf(key))]!;
    if (address === 0) return undefined;
    const record = this.recordAt(address);
    return {
      node: this.nodes[record.readUInt16LE(FIELD.node)]!,
      time: record.readDoubleLE(FIELD.time),
      value: textOf(record).slice(key.length),
    };
  }

  set(key: string, { node, time, value }: StoredObservation): void {
    if (this.size >= MAX_LOAD * this.addresses.length) this.grow();
    if (!this.nodes.includes(node)) this.nodes.push(node);
    const [text, hash] = [key + value, hashOf(key)];
    const width = /[\u0100-\uffff]/.test(text) ? 2 : 1;
    const length = FIELD.text + width * text.length;
    const slot = this.slotOf(key, hash);
    const old = this.addresses[slot]!;
    if (old === 0) this.size++;
    if (old === 0 || lengthOf(this.recordAt(old)) < length) this.addresses[slot] = this.allocate(length);
    this.hashes[slot] = hash;
    const record = this.recordAt(this.addresses[slot]!);
    record.writeDoubleLE(time, FIELD.time);
    record.writeUInt16LE(this.nodes.indexOf(node), FIELD.node);
    record.writeUInt16LE(key.length, FIELD.keyLength);
    record.writeUIntLE(value.length, FIELD.valueLength, 3);
    record[FIELD.width] = width;
    record.write(text, FIELD.text, encodingOf(record));
  }

  /** Returns the key's slot, or else the free slot for it. */
  private slotOf(key: string, hash: number): number {
    const mask = this.addresses.length - 1;
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      if (this.addresses[slot] === 0) return slot;
      if (this.hashes[slot] !== hash) continue;
      const record = this.recordAt(this.addresses[slot]!);
      if (record.readUInt16LE(FIELD.keyLength) === key.length && textOf(record).startsWith(key)) return slot;
    }
  }

  private recordAt(address: number): Buffer {
    return this.pages[Math.floor(address / PAGE_SIZE)]!.subarray(address % PAGE_SIZE);
  }

  private allocate(length: number): number {
    if (this.used + length > this.pages.at(-1)!.length) {
      if (this.pages.length === MAX_PAGES)
        throw new RangeError('the observations of an assertion exceed 4 GB');
      this.pages.push(Buffer.alloc(Math.max(PAGE_SIZE, length)));
      this.used = 0;
    }
    this.used += length;
    return (this.pages.length - 1) * PAGE_SIZE + this.used - length;
  }

  private grow(): void {
    const { addresses, hashes } = this;
    this.addresses = new Uint32Array(2 * addresses.length);
    this.hashes = new Int32Array(2 * addresses.length);
    const mask = this.addresses.length - 1;
    for (let i = 0; i < addresses.length; i++) {
      if (addresses[i] === 0) continue;
      let slot = hashes[i]! & mask;
      while (this.addresses[slot] !== 0) slot = (slot + 1) & mask;
      this.addresses[slot] = addresses[i]!;
      this.hashes[slot] = hashes[i]!;
    }
  }
}

function lengthOf(record: Buffer): number {
  const characters = record.readUInt16LE(FIELD.keyLength) + record.readUIntLE(FIELD.valueLength, 3);
  return FIELD.text + record[FIELD.width]! * characters;
}

function textOf(record: Buffer): string {
  return record.toString(encodingOf(record), FIELD.text, lengthOf(record));
}

function encodingOf(record: Buffer): BufferEncoding {
  return record[FIELD.width] === 1 ? 'latin1' : 'utf16le';
}

/** FNV-1a, with the high bits folded into the low bits that select a slot. */
function hashOf(key: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ key.charCodeAt(i), 0x01000193);
  return hash ^ (hash >>> 15);
}
