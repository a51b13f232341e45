import { invariant } from '../../../core/faults/invariant.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { Traffic } from '../traffic.ts';
import { type Endpoint, isLoopback } from './address.ts';
import { ByteQueue } from './byte-queue.ts';
import type { End } from './end.ts';
import type { NetworkError } from './errors.ts';
import { type Flow, RECEIVE_BUFFER } from './flow.ts';
import { KeepAlive, type KeepAliveOptions } from './keep-alive.ts';
import type { Sign } from './probe.ts';
import { DATA, FIN, OPEN, type SegmentKind } from './segment.ts';
import type { Peer, Wires } from './wires.ts';

/**
 * State of a socket that its owner is notified of, once each time that it begins: the owner can read (data, the end, or an
 * error) until `EAGAIN`, or write again; the connection is open, or broken.
 */
export type Readiness = 'connected' | 'readable' | 'writable' | 'broken';

/** The part of a network stack that its connections use. */
export interface Kernel extends Peer {
  readonly traffic: Traffic;
  /** Drops a connection that is over. */
  forget(socket: StreamSocket): void;
}

/**
 * One end of a TCP or Unix connection, as read(2) and write(2) use it. It belongs to the machine's kernel, which receives and
 * sends even while the process is busy or paused. A process that is killed closes its sockets.
 */
export class StreamSocket implements End {
  readonly host: Kernel;
  readonly local: Endpoint;
  readonly remote: Endpoint;
  onReady: (what: Readiness) => void = () => {};
  known = true;
  orphan = false;
  lastReceived: Nanos = 0;
  patience: Nanos = 0;
  private readonly wires: Wires;
  private outgoing: Flow | null = null;
  private incoming: Flow | null = null;
  private readonly received = new ByteQueue();
  /** Whether its owner is notified of all new data, even if it has not read the data before (edge-triggered epoll). */
  notifiesAlways = false;
  /** Whether its owner was notified of the data that it has not read. */
  private notifiedReadable = false;
  /** Whether the other end has sent its FIN. */
  private ended = false;
  /** Whether this end has sent its FIN. */
  private finished = false;
  /** Whether that FIN has arrived. */
  private over = false;
  private error: NetworkError | null = null;
  private keptAlive: KeepAlive | null = null;
  private readonly queued: ((socket: StreamSocket) => boolean) | null;
  /** Whether another machine opened the connection, so that its owner reads requests and writes responses. */
  private readonly serves: boolean;
  /** Whether its owner has read data since it last wrote. */
  private hasRequest = false;

  /** `queued`: queues the socket of a listener once the handshake is over; false if the queue is full. */
  constructor(
    wires: Wires,
    host: Kernel,
    local: Endpoint,
    remote: Endpoint,
    queued: ((socket: StreamSocket) => boolean) | null = null,
  ) {
    this.wires = wires;
    this.host = host;
    this.local = local;
    this.remote = remote;
    this.queued = queued;
    const isLocal = local.port === 0 || remote.address === local.address || isLoopback(remote.address);
    this.serves = queued !== null && !isLocal;
  }

  get port(): number {
    return this.local.port;
  }

  get isConnected(): boolean {
    return this.outgoing !== null && this.known;
  }

  /** Whether `read` returns data, the end or an error. */
  get isReadable(): boolean {
    return this.received.size > 0 || this.ended || this.error !== null || !this.known;
  }

  /** Whether the other end will send nothing more. */
  get isOver(): boolean {
    return this.ended;
  }

  /** Whether `write` would take bytes. */
  get hasRoom(): boolean {
    return this.known && !this.finished && (this.outgoing?.hasRoom ?? false);
  }

  /** Number of bytes that `write` would take. */
  get room(): number {
    return this.known && !this.finished && this.error === null ? (this.outgoing?.room ?? 0) : 0;
  }

  /** Number of bytes that were received and not read. */
  get waiting(): number {
    return this.received.size;
  }

  /** Copies the received bytes, which can still be read. */
  copy(into: Uint8Array): void {
    this.received.copy(into);
  }

  get window(): number {
    return this.known && !this.orphan ? RECEIVE_BUFFER - this.received.size : RECEIVE_BUFFER;
  }

  /** Both directions of the connection, which the other end has in reverse. */
  get directions(): readonly [Flow | null, Flow | null] {
    return [this.outgoing, this.incoming];
  }

  /** Gives it the directions of its connection. */
  join(outgoing: Flow, incoming: Flow): void {
    this.outgoing = outgoing;
    this.incoming = incoming;
    this.lastReceived = this.wires.now;
  }

  /** Takes at most `limit` received bytes. `EAGAIN`: there are none yet; `EOF`: the other end has sent all. */
  read(limit: number): Uint8Array | NetworkError | 'EAGAIN' | 'EOF' {
    if (this.received.size > 0) {
      const bytes = this.received.take(limit);
      if (this.received.size === 0) this.notifiedReadable = false;
      this.incoming?.drained();
      if (this.serves) this.noteRequest(bytes);
      return bytes;
    }
    // After the other end's FIN, later errors don't matter to readers.
    if (this.ended) return 'EOF';
    if (this.error !== null) return this.takeError()!;
    return this.known ? 'EAGAIN' : 'EOF';
  }

  /** Received bytes, at most `limit`, which can still be read. */
  peek(limit: number): Uint8Array {
    const bytes = this.received.take(limit);
    this.received.putBack(bytes);
    return bytes;
  }

  /** Returns how many of the bytes the kernel took. The owner is notified when it takes more. They must not change from now on. */
  write(bytes: Uint8Array): number | NetworkError {
    if (this.error !== null) return this.takeError()!;
    if (this.outgoing === null) return 'ENOTCONN';
    if (!this.known || this.finished) return 'EPIPE';
    if (this.serves && bytes.length > 0) this.noteResponse(this.outgoing, bytes);
    return this.outgoing.write(bytes);
  }

  private noteRequest(content: Uint8Array): void {
    const { traffic } = this.host;
    if (!this.hasRequest && traffic.isObserved) traffic.notify({ call: 'request', id: this, content });
    this.hasRequest = true;
  }

  private noteResponse(outgoing: Flow, content: Uint8Array): void {
    const { traffic } = this.host;
    if (traffic.isObserved) traffic.notify({ call: 'response', id: this, isFirst: this.hasRequest, content });
    this.hasRequest = false;
    if (traffic.isHolding) traffic.hold(outgoing.hold());
  }

  /** Sends a FIN. The other end may go on writing. */
  shutdown(): NetworkError | null {
    if (this.outgoing === null || !this.known) return 'ENOTCONN';
    if (!this.finished) this.outgoing.finish();
    this.finished = true;
    return null;
  }

  /** Closes it; written data are still sent. If received data were not read, the other end gets a reset. */
  close(): void {
    if (this.orphan) return;
    if (!this.isConnected || this.received.size > 0) {
      this.reset();
      return;
    }
    this.orphan = true;
    this.keepAlive(null);
    this.shutdown();
    this.forgetOnceOver();
  }

  /** Closes it by a reset; written data may be lost. */
  reset(): void {
    this.orphan = true;
    const { known } = this;
    this.forget();
    if (known) this.outgoing?.abort();
  }

  keepAlive(options: KeepAliveOptions | null): void {
    this.keptAlive?.stop();
    this.keptAlive = options && this.known ? new KeepAlive(this.wires, this, options) : null;
  }

  /** Returns the error that broke the connection, and clears it (SO_ERROR). */
  takeError(): NetworkError | null {
    const { error } = this;
    this.error = null;
    return error;
  }

  probe(): Sign {
    return this.outgoing?.probe() ?? 'alive';
  }

  accept(kind: SegmentKind, bytes: Uint8Array): boolean {
    if (kind === OPEN) return this.queued!(this);
    this.lastReceived = this.wires.now;
    if (kind === FIN) {
      this.ended = true;
      this.forgetOnceOver();
      return true;
    }
    if (kind === DATA && this.orphan) {
      this.reset();
      return true;
    }
    this.received.push(bytes);
    invariant(
      this.received.size <= RECEIVE_BUFFER,
      'a TCP sender respects the receive window',
      this.received.size,
      RECEIVE_BUFFER,
    );
    return true;
  }

  look(): void {
    const readable = this.received.size > 0 || this.ended;
    if (readable && (this.notifiesAlways || !this.notifiedReadable) && !this.orphan) {
      this.notifiedReadable = true;
      this.onReady('readable');
    }
  }

  broken(error: NetworkError): void {
    this.error = this.ended && error === 'ECONNRESET' ? 'EPIPE' : error;
    this.forget();
    if (!this.orphan) this.onReady('broken');
  }

  roomy(): void {
    if (!this.orphan) this.onReady('writable');
  }

  delivered(): void {
    this.over = true;
    this.forgetOnceOver();
  }

  /** Drops this end without a packet to the other one, as when the power goes. */
  forget(): void {
    this.known = false;
    this.outgoing?.stop();
    this.keepAlive(null);
    this.host.forget(this);
  }

  /** Makes segments under way to this end arrive at `by` at the latest. */
  hasten(by: Nanos): void {
    this.incoming?.hasten(by);
  }

  private forgetOnceOver(): void {
    if (this.orphan && this.ended && this.over) this.forget();
  }
}
