import { ByteQueue } from '../../sim/sockets/byte-queue.ts';
import { ERRNO } from '../kernel/errno.ts';
import { Description, POLLERR, POLLHUP, POLLIN, POLLOUT } from './description.ts';
import { Passage } from './passage.ts';

/** Bytes that a pipe holds by default, and the longest write that is never split (pipe(7)). */
const ROOM = 65_536;
const PIPE_BUF = 4_096;

export interface ChannelOptions {
  /** Ends that are open for either; 1 if not given. */
  readonly readers?: number;
  readonly writers?: number;
  /** Each write is a message, which is read by itself. */
  readonly hasMessages?: boolean;
}

/** Bytes on their way within a machine, from one end to another. */
export class ByteChannel {
  readonly bytes = new ByteQueue();
  readonly passage = new Passage();
  /** Lengths of the messages that wait; null for a stream of bytes. */
  private readonly lengths: number[] | null;
  readers: number;
  writers: number;
  /** Somebody has had it open to write. */
  wasOpened: boolean;
  /** The reader went and left something unread, of which the writer learns once. */
  isReset = false;
  /** How much it holds. */
  size = ROOM;
  /** Functions to call when there is more to read, and more room. */
  private readonly atEnds = { read: new Set<() => void>(), write: new Set<() => void>() };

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

  /** At most so many; what a message has beyond that is lost. */
  take(limit: number): Uint8Array {
    const bytes = this.bytes.take(this.lengths?.shift() ?? this.passage.upTo(limit));
    this.passage.received += bytes.length;
    this.changed('write');
    return bytes.subarray(0, limit);
  }

  /** Reads without taking anything. */
  peek(limit: number): Uint8Array {
    const bytes = this.bytes.take(this.lengths?.[0] ?? limit);
    this.bytes.putBack(bytes);
    return bytes.subarray(0, limit);
  }

  /** How long the next message is. */
  get nextLength(): number {
    return this.lengths?.[0] ?? this.bytes.size;
  }

  onChange(end: 'read' | 'write', changed: () => void): void {
    this.atEnds[end].add(changed);
  }

  leave(changed: () => void): void {
    this.atEnds.read.delete(changed);
    this.atEnds.write.delete(changed);
  }

  changed(end: 'read' | 'write'): void {
    for (const act of [...this.atEnds[end]]) act();
  }
}

/** An end of a pipe, or of a pair of sockets, which reads from one channel and writes to another. */
export class ChannelEnd extends Description {
  readonly incoming: ByteChannel | null;
  readonly outgoing: ByteChannel | null;
  private isFinished = false;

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

  /** Bytes that can be written at once to a pipe that somebody reads. */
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
    const taken = Math.min(room, bytes.length);
    if (taken < bytes.length && (taken === 0 || bytes.length <= PIPE_BUF)) return ERRNO.EAGAIN;
    if (taken > 0) outgoing.put(bytes.subarray(0, taken));
    return taken;
  }

  /** Nothing more will be written. */
  finish(): void {
    if (this.outgoing === null || this.isFinished) return;
    this.isFinished = true;
    this.outgoing.writers--;
    this.outgoing.changed('read');
  }

  protected close(): void {
    const { incoming, outgoing } = this;
    this.finish();
    if (incoming !== null && --incoming.readers === 0) incoming.passage.close();
    incoming?.changed('write');
    incoming?.leave(this.changed);
    outgoing?.leave(this.changed);
  }
}

/** A pipe: its end to read from, and its end to write to. */
export function newPipe(): [ChannelEnd, ChannelEnd] {
  const channel = new ByteChannel();
  return [new ChannelEnd(channel, null), new ChannelEnd(null, channel)];
}
