import type { Nanos } from '../../../core/world/nanos.ts';
import type { NetworkError } from '../../sim/sockets/errors.ts';
import type { Readiness } from '../../sim/sockets/stream-socket.ts';

interface Timer {
  readonly now: Nanos;
  at(time: Nanos, act: () => void): unknown;
}

/** Bytes in transit, with an optional attached socket (SCM_RIGHTS in unix(7)). */
interface Chunk {
  bytes: Uint8Array;
  attached: SharedSocket | null;
}

/** A socket being sent to another process. */
export interface SharedSocket {
  /** The names of the binding and the class that recreate the handle. */
  readonly binding: string;
  readonly type: string;
  /** The state from which the receiver creates its handle. */
  readonly state: object;
  /** Closes the socket if no process receives it. */
  drop(): void;
}

/** Capacity of a pipe in bytes (pipe(7)). */
const CAPACITY = 65_536;

/** Latency between two processes on the same machine. */
const DELAY: Nanos = 10_000;

/** One end of a pipe, or of a socketpair(2), between processes of a machine. Several processes may have it open. */
export class SocketPairEnd {
  onReady: (readiness: Readiness) => void = () => {};
  /** Number of processes that have this end open. */
  private holders = 1;
  private other!: SocketPairEnd;
  /** The socket that arrived with the last read. */
  attached: SharedSocket | null = null;
  /** The socket to attach to the next write. */
  private nextAttachment: SharedSocket | null = null;
  private readonly timer: Timer;
  private readonly chunks: Chunk[] = [];
  /** Number of incoming bytes, in transit or unread. */
  private size = 0;
  /** Whether EOF has arrived from the other end. */
  private hasReceivedEof = false;
  /** Whether this end has been shut down for writing. */
  private isShutDown = false;
  private isClosed = false;

  private constructor(timer: Timer) {
    this.timer = timer;
  }

  static pair(timer: Timer): readonly [SocketPairEnd, SocketPairEnd] {
    const ends = [new SocketPairEnd(timer), new SocketPairEnd(timer)] as const;
    ends[0].other = ends[1];
    ends[1].other = ends[0];
    return ends;
  }

  readonly isConnected = true;

  get isReadable(): boolean {
    return this.chunks.length > 0 || this.hasReceivedEof;
  }

  /** Counts another process that has this end open. */
  share(): this {
    this.holders++;
    return this;
  }

  read(limit: number): Uint8Array | 'EAGAIN' | 'EOF' {
    const [first] = this.chunks;
    if (first === undefined) return this.hasReceivedEof ? 'EOF' : 'EAGAIN';
    const bytes = first.bytes.slice(0, limit);
    this.attached = first.attached;
    first.attached = null;
    first.bytes = first.bytes.subarray(bytes.length);
    if (first.bytes.length === 0) this.chunks.shift();
    const wasFull = this.size >= CAPACITY;
    this.size -= bytes.length;
    if (wasFull && this.size < CAPACITY) this.later(() => this.other.onReady('writable'));
    return bytes;
  }

  /** Attaches a socket to the next write. */
  attach(socket: SharedSocket): void {
    this.nextAttachment = socket;
  }

  /** Writes as many bytes as fit, and returns the count. */
  write(bytes: Uint8Array): number | NetworkError {
    return this.send(bytes, Math.min(bytes.length, CAPACITY - this.other.size));
  }

  /** Writes all bytes, as a blocking write does. */
  writeAll(bytes: Uint8Array): number | NetworkError {
    return this.send(bytes, bytes.length);
  }

  private send(bytes: Uint8Array, count: number): number | NetworkError {
    const { other } = this;
    if (this.isShutDown || other.isClosed) return 'EPIPE';
    if (count <= 0) return 0;
    other.size += count;
    const chunk = { bytes: bytes.slice(0, count), attached: this.nextAttachment };
    this.nextAttachment = null;
    this.later(() => {
      if (other.isClosed) {
        chunk.attached?.drop();
        return;
      }
      other.chunks.push(chunk);
      other.onReady('readable');
    });
    return count;
  }

  shutdown(): null {
    if (this.isShutDown) return null;
    this.isShutDown = true;
    const { other } = this;
    this.later(() => {
      other.hasReceivedEof = true;
      other.onReady('readable');
    });
    return null;
  }

  /** Releases one process's reference. The end closes when the last reference is released. */
  close(): void {
    if (this.isClosed || --this.holders > 0) return;
    this.shutdown();
    this.isClosed = true;
    // Wake the other end, so that its pending writes fail.
    this.later(() => this.other.onReady('writable'));
    for (const { attached } of this.chunks.splice(0)) attached?.drop();
  }

  reset(): void {
    this.close();
  }

  broken(): void {}

  takeError(): null {
    return null;
  }

  private later(act: () => void): void {
    this.timer.at(this.timer.now + DELAY, act);
  }
}
