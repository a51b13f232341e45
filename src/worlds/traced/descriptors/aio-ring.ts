/** The size of a `struct io_event`, and of the ring's header. */
export const EVENT_BYTES = 32;

const PAGE_BYTES = 4_096;

const MAGIC = 0xa10a10a1;

/** Offsets in the header. */
const [HEAD_AT, TAIL_AT, MAGIC_AT] = [8, 12, 16];

/** The address space that holds a ring. Both functions fail without an effect once it is gone. */
export interface RingMemory {
  read(address: number, length: number): Buffer;
  write(address: number, bytes: Uint8Array): void;
}

/** The size of Linux's ring for this many requests, on a machine with one CPU. */
export function ringBytesFor(requests: number): number {
  return Math.ceil(((2 * Math.max(requests, 4) + 3) * EVENT_BYTES) / PAGE_BYTES) * PAGE_BYTES;
}

/**
 * The completion ring of kernel AIO in a program's memory (`struct aio_ring` in Linux's fs/aio.c). The kernel advances the tail.
 * The head is advanced by io_getevents(2), or by a program that reaps events itself, as Seastar, QEMU and fio do.
 */
export class AioRing {
  /** The index of the context in its process. */
  readonly id: number;
  readonly bytes: number;
  /** The number of events that the ring has room for. One slot always stays empty. */
  readonly slots: number;
  private readonly memory: RingMemory;
  private readonly address: number;
  private tail = 0;

  constructor(memory: RingMemory, address: number, bytes: number, id: number) {
    this.memory = memory;
    this.address = address;
    this.bytes = bytes;
    this.id = id;
    this.slots = bytes / EVENT_BYTES - 1;
    const [COMPATIBLE_FEATURES, INCOMPATIBLE_FEATURES] = [1, 0];
    this.writeWords(0, id, this.slots, 0, 0, MAGIC, COMPATIBLE_FEATURES, INCOMPATIBLE_FEATURES, EVENT_BYTES);
  }

  /** The number of events that the program has not reaped. */
  get length(): number {
    return (this.tail - (this.head() ?? this.tail) + this.slots) % this.slots;
  }

  push(event: Buffer): void {
    if (this.head() === null) return;
    this.memory.write(this.addressOf(this.tail), event);
    this.tail = (this.tail + 1) % this.slots;
    this.writeWords(TAIL_AT, this.tail);
  }

  /** Copies the oldest events, at most `max`. */
  peek(max: number): Buffer[] {
    const { length, tail, slots } = this;
    return Array.from({ length: Math.min(max, length) }, (_, i) =>
      Buffer.from(this.memory.read(this.addressOf((tail - length + i + slots) % slots), EVENT_BYTES)),
    );
  }

  /** Removes the oldest events. */
  drop(count: number): void {
    const head = count === 0 ? null : this.head();
    if (head !== null) this.writeWords(HEAD_AT, (head + count) % this.slots);
  }

  /** Null if the ring is no longer mapped, so that its address may hold other data. */
  private head(): number | null {
    const header = this.memory.read(this.address, EVENT_BYTES);
    const isMapped = header.length === EVENT_BYTES && header.readUInt32LE(MAGIC_AT) === MAGIC;
    return isMapped ? header.readUInt32LE(HEAD_AT) % this.slots : null;
  }

  private addressOf(slot: number): number {
    return this.address + (slot + 1) * EVENT_BYTES;
  }

  private writeWords(offset: number, ...words: number[]): void {
    this.memory.write(this.address + offset, new Uint8Array(Uint32Array.from(words).buffer));
  }
}
