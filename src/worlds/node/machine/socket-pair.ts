import type { Nanos } from '../../../core/world/nanos.ts';
import type { NetworkError } from '../../sim/sockets/errors.ts';
import type { Readiness } from '../../sim/sockets/stream-socket.ts';

interface Timer {
  readonly now: Nanos;
  at(time: Nanos, act: () => void): unknown;
}

/** Bytes under way, and a socket that goes with them (SCM_RIGHTS in unix(7)). */
interface Chunk {
  bytes: Uint8Array;
  attached: SharedSocket | null;
}

/** A socket on its way to another process. */
export interface SharedSocket {
  /** Name of the binding that has its class, and of the class. */
  readonly binding: string;
  readonly type: string;
  /** Parts of which the other process makes its own handle. */
  readonly state: object;
  /** Closes it, since no process has taken it. */
  drop(): void;
}

/** Bytes that a pipe holds (pipe(7)). */
const ROOM = 65_536;

/** Time from one process to another of the same machine. */
const DELAY: Nanos = 10_000;

/** One end of a pipe, or of a socketpair(2), between processes of a machine. Several processes may have it open. */
export class SocketPairEnd {
  onReady: (what: Readiness) => void = () => {};
  /** Number of processes that have it open. */
  private holders = 1;
  private other!: SocketPairEnd;
  /** Socket that came with the bytes read last. */
  attached: SharedSocket | null = null;
  /** Socket that goes with the next bytes. */
  private next: SharedSocket | null = null;
  private readonly timer: Timer;
  private readonly chunks: Chunk[] = [];
  /** Bytes on their way here, and received ones. */
  private size = 0;
  /** Whether the other end sends nothing more. */
  private ended = false;
  /** Whether this end sends nothing more. */
  private finished = false;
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
    return this.chunks.length > 0 || this.ended;
  }

  /** Lets one more process have it open. */
  share(): this {
    this.holders++;
    return this;
  }

  read(limit: number): Uint8Array | 'EAGAIN' | 'EOF' {
    const [first] = this.chunks;
    if (first === undefined) return this.ended ? 'EOF' : 'EAGAIN';
    const bytes = first.bytes.slice(0, limit);
    this.attached = first.attached;
    first.attached = null;
    first.bytes = first.bytes.subarray(bytes.length);
    if (first.bytes.length === 0) this.chunks.shift();
    const wasFull = this.size >= ROOM;
    this.size -= bytes.length;
    if (wasFull && this.size < ROOM) this.later(() => this.other.onReady('writable'));
    return bytes;
  }

  /** Sends a socket to the other process, with the next bytes. */
  attach(socket: SharedSocket): void {
    this.next = socket;
  }

  /** Returns how many of the bytes it took. */
  write(bytes: Uint8Array): number | NetworkError {
    return this.take(bytes, Math.min(bytes.length, ROOM - this.other.size));
  }

  /** Takes all bytes, as a blocking write does. */
  writeAll(bytes: Uint8Array): number | NetworkError {
    return this.take(bytes, bytes.length);
  }

  private take(bytes: Uint8Array, count: number): number | NetworkError {
    const { other } = this;
    if (this.finished || other.isClosed) return 'EPIPE';
    if (count <= 0) return 0;
    other.size += count;
    const chunk = { bytes: bytes.slice(0, count), attached: this.next };
    this.next = null;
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
    if (this.finished) return null;
    this.finished = true;
    const { other } = this;
    this.later(() => {
      other.ended = true;
      other.onReady('readable');
    });
    return null;
  }

  /** Closes it for one process, and altogether if no other has it open. */
  close(): void {
    if (this.isClosed || --this.holders > 0) return;
    this.shutdown();
    this.isClosed = true;
    // What the other end still has to write fails.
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
