import { invariant } from '../../../core/faults/invariant.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { Traffic } from '../traffic.ts';
import { type Endpoint, isLoopback } from './address.ts';
import { ByteQueue } from './byte-queue.ts';
import type { End } from './end.ts';
import type { NetworkError } from './errors.ts';
import { type Flow, RECEIVE_BUFFER } from './flow.ts';
import { KeepAlive, type KeepAliveOptions } from './keep-alive.ts';
import type { PacketTransport, Peer } from './packet-transport.ts';
import type { ProbeResult } from './probe.ts';
import { DATA, FIN, OPEN, type SegmentKind } from './segment.ts';
import type { SocketUser } from './socket-user.ts';

/**
 * The edge-triggered notifications that a socket's owner receives. After `readable`, the owner can read data, EOF or an error until
 * it gets `EAGAIN`.
 */
export type Readiness = 'connected' | 'readable' | 'writable' | 'broken';

/** Observes one end of a connection. */
export interface SocketTap {
  /** Called with the bytes that a write is about to buffer. */
  onWrite?(bytes: Uint8Array): void;
  /** Called with the bytes that have arrived. */
  onReceive?(bytes: Uint8Array): void;
  /** Called when nothing more will be read; perhaps several times. `isClean` means that the peer has sent its FIN. */
  onEnd?(isClean: boolean): void;
}

/** The part of a network stack that its connections use. */
export interface Kernel extends Peer {
  readonly traffic: Traffic;
  /** Removes a closed connection and frees its port. */
  forget(socket: StreamSocket): void;
}

/**
 * One end of a TCP or Unix connection, with the semantics of read(2) and write(2). The socket belongs to the machine's kernel, which
 * receives and sends even while the process is busy or paused. Killing a process closes its sockets.
 */
export class StreamSocket implements End {
  readonly host: Kernel;
  readonly local: Endpoint;
  readonly remote: Endpoint;
  onReady: (what: Readiness) => void = () => {};
  /** The simulated Node.js process that has opened or accepted the socket. */
  owner: object | null = null;
  /** The traced thread that has done so. */
  user: SocketUser | null = null;
  private taps: readonly SocketTap[] = [];
  isOpen = true;
  orphan = false;
  lastReceived: Nanos = 0;
  userTimeout: Nanos = 0;
  private readonly wires: PacketTransport;
  private outgoing: Flow | null = null;
  private incoming: Flow | null = null;
  private readonly received = new ByteQueue();
  /** Whether the owner is notified of every arrival, even if earlier data is still unread (as with edge-triggered epoll). */
  notifiesAlways = false;
  /** Whether the owner has already been notified of the unread data. */
  private notifiedReadable = false;
  /** Whether the other end has sent its FIN. */
  private finReceived = false;
  /** Whether this end has sent its FIN. */
  private finSent = false;
  /** Whether this end's FIN has been acknowledged. */
  private finAcknowledged = false;
  private error: NetworkError | null = null;
  private keepAliveTimer: KeepAlive | null = null;
  private readonly enqueue: ((socket: StreamSocket) => boolean) | null;
  /** Whether another machine opened the connection. If so, reads count as requests and writes as responses (`Traffic`). */
  private readonly isServerSide: boolean;
  /** Whether the owner has read data since it last wrote. */
  private hasRequest = false;
  /** Whether this machine opened the connection to another. If so, writes count as calls (`Traffic`). */
  private readonly isClientSide: boolean;
  /** Whether the owner has written data since it last read. */
  private awaitsResponse = false;

  /** A server-side socket has `enqueue`, which adds it to the accept queue after the handshake and returns false if that queue is full. */
  constructor(
    wires: PacketTransport,
    host: Kernel,
    local: Endpoint,
    remote: Endpoint,
    enqueue: ((socket: StreamSocket) => boolean) | null = null,
  ) {
    this.wires = wires;
    this.host = host;
    this.local = local;
    this.remote = remote;
    this.enqueue = enqueue;
    const isLocal = local.port === 0 || remote.address === local.address || isLoopback(remote.address);
    this.isServerSide = enqueue !== null && !isLocal;
    this.isClientSide = enqueue === null && !isLocal;
  }

  get port(): number {
    return this.local.port;
  }

  get isConnected(): boolean {
    return this.outgoing !== null && this.isOpen;
  }

  /** Whether `read` would return data, EOF or an error. */
  get isReadable(): boolean {
    return this.received.size > 0 || this.finReceived || this.error !== null || !this.isOpen;
  }

  /** Whether the other end will send nothing more. */
  get isOver(): boolean {
    return this.finReceived;
  }

  /** Whether `write` would accept at least one byte. */
  get hasRoom(): boolean {
    return this.isOpen && !this.finSent && (this.outgoing?.hasRoom ?? false);
  }

  /** The number of bytes that `write` would accept. */
  get room(): number {
    return this.isOpen && !this.finSent && this.error === null ? (this.outgoing?.room ?? 0) : 0;
  }

  /** The number of unread bytes in the receive buffer. */
  get waiting(): number {
    return this.received.size;
  }

  /** Copies the received bytes without consuming them. */
  copy(into: Uint8Array): void {
    this.received.copy(into);
  }

  get window(): number {
    return this.isOpen && !this.orphan ? RECEIVE_BUFFER - this.received.size : RECEIVE_BUFFER;
  }

  /** The outgoing and the incoming flow. The peer holds the same two flows in the opposite order. */
  get directions(): readonly [Flow | null, Flow | null] {
    return [this.outgoing, this.incoming];
  }

  addTap(tap: SocketTap): void {
    this.taps = [...this.taps, tap];
  }

  /** Attaches the two flows of a newly established connection. */
  join(outgoing: Flow, incoming: Flow): void {
    this.outgoing = outgoing;
    this.incoming = incoming;
    this.lastReceived = this.wires.now;
  }

  /** Consumes at most `limit` received bytes. Returns `EAGAIN` if no data has arrived yet, and `EOF` if the peer has finished sending. */
  read(limit: number): Uint8Array | NetworkError | 'EAGAIN' | 'EOF' {
    if (this.received.size > 0) {
      const bytes = this.received.take(limit);
      if (this.received.size === 0) this.notifiedReadable = false;
      this.incoming?.drained();
      if (this.isServerSide) this.noteRequest(bytes);
      this.awaitsResponse = false;
      return bytes;
    }
    // Once the peer's FIN has arrived, a reader sees EOF even if an error followed.
    if (this.finReceived) return 'EOF';
    if (this.error !== null) return this.takeError()!;
    return this.isOpen ? 'EAGAIN' : 'EOF';
  }

  /** Returns at most `limit` received bytes without consuming them. */
  peek(limit: number): Uint8Array {
    const bytes = this.received.take(limit);
    this.received.putBack(bytes);
    return bytes;
  }

  /**
   * Returns the number of bytes accepted. After a short write, the owner is notified when there is room. The bytes must not be
   * modified later.
   */
  write(bytes: Uint8Array): number | NetworkError {
    if (this.error !== null) return this.takeError()!;
    if (this.outgoing === null) return 'ENOTCONN';
    if (!this.isOpen || this.finSent) return 'EPIPE';
    if (this.isServerSide && bytes.length > 0) this.noteResponse(this.outgoing, bytes);
    if (this.isClientSide && bytes.length > 0) this.noteCall(this.outgoing, bytes);
    if ((this.isServerSide || this.isClientSide) && bytes.length > 0)
      this.host.traffic.noteSend(this.outgoing.receiver);
    for (const tap of this.taps) tap.onWrite?.(bytes.subarray(0, this.outgoing.room));
    return this.outgoing.write(bytes);
  }

  private noteCall(request: Flow, content: Uint8Array): void {
    const { traffic } = this.host;
    const { responses } = traffic;
    if (!this.awaitsResponse)
      traffic.noteCall(
        { peer: request.receiver, content, responses, request, response: this.incoming! },
        this.wires.now,
      );
    this.awaitsResponse = true;
    if (traffic.isHoldingCalls) traffic.hold(request.hold());
  }

  private noteRequest(content: Uint8Array): void {
    const { traffic } = this.host;
    if (!this.hasRequest && traffic.isObserved) traffic.notify({ call: 'request', id: this, content });
    this.hasRequest = true;
  }

  private noteResponse(outgoing: Flow, content: Uint8Array): void {
    const { traffic } = this.host;
    if (traffic.isObserved) traffic.notify({ call: 'response', id: this, isFirst: this.hasRequest, content });
    if (this.hasRequest) traffic.responses++;
    this.hasRequest = false;
    if (traffic.isHolding) traffic.hold(outgoing.hold());
  }

  /** Sends a FIN. The other end may go on writing. */
  shutdown(): NetworkError | null {
    if (this.outgoing === null || !this.isOpen) return 'ENOTCONN';
    if (!this.finSent) this.outgoing.finish();
    this.finSent = true;
    return null;
  }

  /** Closes the socket. Buffered data is still sent, unless there is unread received data, in which case the peer gets a reset. */
  close(): void {
    if (this.orphan) return;
    if (!this.isConnected || this.received.size > 0) {
      this.reset();
      return;
    }
    this.orphan = true;
    for (const tap of this.taps) tap.onEnd?.(false);
    this.keepAlive(null);
    this.shutdown();
    this.forgetIfFullyClosed();
  }

  /** Closes the socket with a reset. Buffered data may be lost. */
  reset(): void {
    this.orphan = true;
    const { isOpen: wasOpen } = this;
    this.forget();
    if (wasOpen) this.outgoing?.abort();
  }

  keepAlive(options: KeepAliveOptions | null): void {
    this.keepAliveTimer?.stop();
    this.keepAliveTimer = options && this.isOpen ? new KeepAlive(this.wires, this, options) : null;
  }

  /** Returns the error that broke the connection, and clears it (SO_ERROR). */
  takeError(): NetworkError | null {
    const { error } = this;
    this.error = null;
    return error;
  }

  probe(): ProbeResult {
    return this.outgoing?.probe() ?? 'alive';
  }

  accept(kind: SegmentKind, bytes: Uint8Array): boolean {
    if (kind === OPEN) return this.enqueue!(this);
    this.lastReceived = this.wires.now;
    if (kind === FIN) {
      this.finReceived = true;
      for (const tap of this.taps) tap.onEnd?.(true);
      this.forgetIfFullyClosed();
      return true;
    }
    if (kind === DATA && this.orphan) {
      this.reset();
      return true;
    }
    this.received.push(bytes);
    for (const tap of this.taps) tap.onReceive?.(bytes);
    invariant(
      this.received.size <= RECEIVE_BUFFER,
      'a TCP sender respects the receive window',
      this.received.size,
      RECEIVE_BUFFER,
    );
    return true;
  }

  onReadable(): void {
    const readable = this.received.size > 0 || this.finReceived;
    if (readable && (this.notifiesAlways || !this.notifiedReadable) && !this.orphan) {
      this.notifiedReadable = true;
      this.onReady('readable');
    }
  }

  broken(error: NetworkError): void {
    this.error = this.finReceived && error === 'ECONNRESET' ? 'EPIPE' : error;
    this.forget();
    if (!this.orphan) this.onReady('broken');
  }

  onWritable(): void {
    if (!this.orphan) this.onReady('writable');
  }

  onFinAcknowledged(): void {
    this.finAcknowledged = true;
    this.forgetIfFullyClosed();
  }

  /** Drops this end without sending a packet to the peer, as in a power loss. */
  forget(): void {
    this.isOpen = false;
    for (const tap of this.taps) tap.onEnd?.(false);
    this.outgoing?.stop();
    this.keepAlive(null);
    this.host.forget(this);
  }

  /** Makes the incoming segments in flight arrive no later than `by`. */
  hasten(by: Nanos): void {
    this.incoming?.hasten(by);
  }

  private forgetIfFullyClosed(): void {
    if (this.orphan && this.finReceived && this.finAcknowledged) this.forget();
  }
}
