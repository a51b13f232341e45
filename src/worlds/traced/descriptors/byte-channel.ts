import { ByteQueue } from '../../sim/sockets/byte-queue.ts';
import { ERRNO } from '../kernel/errno.ts';
import { Description, POLLERR, POLLHUP, POLLIN, POLLOUT } from './description.ts';
import { DescriptorQueue } from './descriptor-queue.ts';

/** The default capacity of a pipe, and the largest atomic write (pipe(7)). */
const DEFAULT_CAPACITY = 65_536;
const PIPE_BUF = 4_096;

export interface ChannelOptions {
  /** The numbers of open read ends and write ends. Default: 1 each. */
  readonly readers?: number;
  readonly writers?: number;
  /** Whether message boundaries are preserved. */
  readonly hasMessages?: boolean;
}

/** A one-way buffer within a machine: a pipe, or one direction of a socket pair. */
export class ByteChannel {
  readonly bytes = new ByteQueue();
  readonly passage = new DescriptorQueue();
  /** The lengths of the queued messages, or null for a byte stream. */
  private readonly lengths: number[] | null;
  readers: number;
  writers: number;
  /** Whether a write end has ever been open. */
  wasOpened: boolean;
  /** Whether the reader closed with unread data. The writer gets ECONNRESET once. */
  isReset = false;
  /** The capacity in bytes. */
  size = DEFAULT_CAPACITY;
  /** Listeners for new data, and for free space. */
  private readonly listeners = { read: new Set<() => void>(), write: new Set<() => void>() };

  constructor({ readers = 1, writers = 1, hasMessages = false }: ChannelOptions = {}) {
    this.readers = readers;
    this.writers = writers;
    this.wasOpened = writers > 0;
    this.lengths = hasMessages ? [] : null;
  }

  get hasMessages(): boolean {
    return this.lengths !== null;
  }

  get isEmpty(): boolean {
    return this.lengths === null ? this.bytes.size === 0 : this.lengths.length === 0;
  }

  get room(): number {
    return this.size - this.bytes.size;
  }

  put(bytes: Uint8Array): void {
    this.bytes.push(bytes);
    this.lengths?.push(bytes.length);
    this.passage.sent += bytes.length;
    this.changed('read');
  }

  /** Consumes up to `limit` bytes. The rest of a longer message is discarded. */
  take(limit: number): Uint8Array {
    const bytes = this.bytes.take(this.lengths?.shift() ?? this.passage.upTo(limit));
    this.passage.received += bytes.length;
    this.changed('write');
    return bytes.subarray(0, limit);
  }

  /** Reads without consuming. */
  peek(limit: number): Uint8Array {
    const bytes = this.bytes.take(this.lengths?.[0] ?? limit);
    this.bytes.putBack(bytes);
    return bytes.subarray(0, limit);
  }

  /** The length of the next message, or the number of buffered bytes of a stream. */
  get nextLength(): number {
    return this.lengths?.[0] ?? this.bytes.size;
  }

  onChange(end: 'read' | 'write', changed: () => void): void {
    this.listeners[end].add(changed);
  }

  removeListener(changed: () => void): void {
    this.listeners.read.delete(changed);
    this.listeners.write.delete(changed);
  }

  changed(end: 'read' | 'write'): void {
    for (const listener of [...this.listeners[end]]) listener();
  }
}

/** One end of a pipe or socket pair. It reads from one channel and writes to another. */
export class ChannelEnd extends Description {
  readonly incoming: ByteChannel | null;
  readonly outgoing: ByteChannel | null;
  private isWriteShut = false;

  constructor(incoming: ByteChannel | null, outgoing: ByteChannel | null) {
    super();
    this.incoming = incoming;
    this.outgoing = outgoing;
    incoming?.onChange('read', this.changed);
    outgoing?.onChange('write', this.changed);
  }

  get ready(): number {
    const { incoming, outgoing } = this;
    let ready = 0;
    if (incoming !== null && !incoming.isEmpty) ready |= POLLIN;
    if (incoming !== null && incoming.writers === 0 && incoming.wasOpened) ready |= POLLHUP;
    if (outgoing !== null && outgoing.readers === 0) ready |= POLLERR | POLLOUT;
    else if (outgoing !== null && outgoing.room >= PIPE_BUF) ready |= POLLOUT;
    return ready;
  }

  /** The number of bytes that can be written without blocking. 0 unless the channel is a byte stream that is open at both ends. */
  get room(): number {
    const { outgoing } = this;
    if (outgoing === null || outgoing.hasMessages) return 0;
    return outgoing.readers === 0 || outgoing.writers === 0 ? 0 : outgoing.room;
  }

  override get readable(): number {
    return (this.incoming ?? this.outgoing)?.nextLength ?? 0;
  }

  read(limit: number): Uint8Array | number {
    const { incoming } = this;
    if (incoming === null) return ERRNO.EBADF;
    if (limit === 0) return new Uint8Array(0);
    if (incoming.isEmpty) return incoming.writers === 0 ? new Uint8Array(0) : ERRNO.EAGAIN;
    return incoming.take(limit);
  }

  write(bytes: Uint8Array): number {
    const { outgoing } = this;
    if (outgoing === null) return ERRNO.EBADF;
    if (outgoing.readers === 0) return ERRNO.EPIPE;
    const { room } = outgoing;
    const accepted = Math.min(room, bytes.length);
    if (accepted < bytes.length && (accepted === 0 || bytes.length <= PIPE_BUF)) return ERRNO.EAGAIN;
    if (accepted > 0) outgoing.put(bytes.subarray(0, accepted));
    return accepted;
  }

  /** Closes the writing direction. */
  finish(): void {
    if (this.outgoing === null || this.isWriteShut) return;
    this.isWriteShut = true;
    this.outgoing.writers--;
    this.outgoing.changed('read');
  }

  protected close(): void {
    const { incoming, outgoing } = this;
    this.finish();
    if (incoming !== null && --incoming.readers === 0) incoming.passage.close();
    incoming?.changed('write');
    incoming?.removeListener(this.changed);
    outgoing?.removeListener(this.changed);
  }
}

/** Creates a pipe, and returns its read end and its write end. */
export function newPipe(): [ChannelEnd, ChannelEnd] {
  const channel = new ByteChannel();
  return [new ChannelEnd(channel, null), new ChannelEnd(null, channel)];
}
