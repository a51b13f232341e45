import { closeSync, openSync, writeSync } from 'node:fs';

/** Size of the ring in bytes. */
const CAPACITY = 64 * 1024 * 1024;

/** Bytes captured of each packet. */
const SNAP_LENGTH = 2_048;

const MAGIC_NANOSECONDS = 0xa1b23c4d;
const LINKTYPE_RAW = 101;

/**
 * A ring buffer of pcap records (a 16-byte header, then the packet) that overwrites the oldest. The switch thread fills
 * it, and the controller reads it after that thread has ended.
 */
export class CaptureRing {
  readonly memory: SharedArrayBuffer;
  private readonly bytes: Uint8Array;
  private readonly view: DataView;
  /**
   * Positions of the oldest record and of the next one to write. Both only grow; the offset is the position modulo the
   * capacity.
   */
  private readonly positions: Float64Array;

  constructor(memory = new SharedArrayBuffer(16 + CAPACITY)) {
    this.memory = memory;
    this.positions = new Float64Array(memory, 0, 2);
    this.bytes = new Uint8Array(memory, 16);
    this.view = new DataView(memory, 16);
  }

  /** Appends a packet. `time` is in ns since the epoch. */
  add(time: number, packet: Uint8Array): void {
    const capacity = this.bytes.length;
    const length = Math.min(packet.length, SNAP_LENGTH);
    // Records are aligned to 4 bytes and never wrap around the end of the ring.
    const size = recordSize(length);
    let at = this.positions[1]!;
    if ((at % capacity) + size > capacity) at += capacity - (at % capacity);
    while (at + size - this.positions[0]! > capacity)
      this.positions[0] = this.nextPosition(this.positions[0]!);
    const offset = at % capacity;
    const seconds = Math.floor(time / 1e9);
    this.view.setUint32(offset, seconds, true);
    this.view.setUint32(offset + 4, time - seconds * 1e9, true);
    this.view.setUint32(offset + 8, length, true);
    this.view.setUint32(offset + 12, packet.length, true);
    this.bytes.set(packet.subarray(0, length), offset + 16);
    this.positions[1] = at + size;
    // A zero length marks the rest of the ring as unused, in case the next record does not fit.
    const remaining = capacity - ((at + size) % capacity);
    if (remaining >= 16 && remaining < recordSize(SNAP_LENGTH))
      this.view.setUint32(((at + size) % capacity) + 8, 0, true);
  }

  /** Writes the ring to a nanosecond pcap file, and returns the number of packets. */
  writeTo(path: string): number {
    const file = openSync(path, 'w');
    try {
      writeSync(file, fileHeader());
      let packets = 0;
      for (let at = this.positions[0]!; at < this.positions[1]!; at = this.nextPosition(at)) {
        const length = this.lengthAt(at);
        if (length === 0) continue;
        const offset = at % this.bytes.length;
        writeSync(file, this.bytes, offset, 16 + length);
        packets++;
      }
      return packets;
    } finally {
      closeSync(file);
    }
  }

  /** Returns the position of the next record. */
  private nextPosition(at: number): number {
    const capacity = this.bytes.length;
    const length = this.lengthAt(at);
    return length === 0 ? at + capacity - (at % capacity) : at + recordSize(length);
  }

  /** Returns the captured length of a record, or 0 at the unused end of the ring. */
  private lengthAt(at: number): number {
    const offset = at % this.bytes.length;
    return offset + 16 > this.bytes.length ? 0 : this.view.getUint32(offset + 8, true);
  }
}

function recordSize(length: number): number {
  return 16 + ((length + 3) & ~3);
}

function fileHeader(): Uint8Array {
  const header = new Uint8Array(24);
  const view = new DataView(header.buffer);
  view.setUint32(0, MAGIC_NANOSECONDS, true);
  view.setUint16(4, 2, true);
  view.setUint16(6, 4, true);
  view.setUint32(16, SNAP_LENGTH, true);
  view.setUint32(20, LINKTYPE_RAW, true);
  return header;
}
