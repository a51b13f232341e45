import type { NodeId } from '../../../core/faults/fault.ts';
import { invariant } from '../../../core/faults/invariant.ts';
import { LOST } from '../../../core/faults/link.ts';
import type { Nanos } from '../../../core/world/nanos.ts';
import type { Release } from '../traffic.ts';
import { ByteQueue } from './byte-queue.ts';
import type { End } from './end.ts';
import { Flight } from './flight.ts';
import { EMPTY_PACKET, type PacketTransport } from './packet-transport.ts';
import { type ProbeResult, probe } from './probe.ts';
import { RetryTimer } from './retry-timer.ts';
import { contentOf, DATA, FIN, OPEN, RESET, type Segment, type SegmentKind } from './segment.ts';

/** The size of the send buffer, which holds bytes that are written and not yet acknowledged. */
export const SEND_BUFFER = 256 * 1024;
/** The size of the receive buffer, which holds bytes that have arrived and are not yet read. */
export const RECEIVE_BUFFER = 256 * 1024;

/** Retransmission limits: about 15 minutes (`tcp_retries2`), or about 100 s once the process has closed the socket. */
const RETRIES = 15;
const ORPHAN_RETRIES = 8;

/**
 * One direction of a TCP connection: bytes arrive in order, or the connection breaks.
 * Both ends live in one process, which allows two shortcuts. An acknowledgement is simulated as a packet only if it could be lost or
 * a writer is waiting for it, and timers run only while data is outstanding.
 */
export class Flow {
  /** The size of the send buffer, which SO_SNDBUF can reduce. */
  capacity = SEND_BUFFER;
  private readonly wires: PacketTransport;
  private readonly from: End;
  private readonly to: End;
  private readonly flight: Flight;
  private readonly retry: RetryTimer;
  /** Whether the final ACK of the handshake has yet to be sent. */
  private opening = false;
  private readonly unsent = new ByteQueue();
  /** Whether a FIN is to be sent after the data. */
  private finishing = false;
  /** Bytes that have arrived, but whose acknowledgement was lost. */
  private unacknowledged = 0;
  /** Whether everything has arrived, including the FIN. */
  private isFinDelivered = false;
  /** Whether a segment was lost. Nothing new is sent until its retransmission. */
  private stalled = false;
  /** Whether the receiver's window is closed, and the number of zero-window probes since it closed. */
  private isWindowClosed = false;
  private windowProbes = 0;
  /** Whether the writer waits for room in the send buffer. */
  private writerWaits = false;
  /** Whether a fault is holding back the written data (`hold`). */
  private isHeld = false;
  /** For assertions only: the number of written bytes that are not yet delivered, and whether any bytes were discarded on purpose. */
  private undelivered = 0;
  private hasDiscarded = false;

  constructor(wires: PacketTransport, from: End, to: End) {
    this.wires = wires;
    this.from = from;
    this.to = to;
    this.flight = new Flight(wires, () => this.arrive());
    this.retry = new RetryTimer(wires, () => this.retransmit());
  }

  get receiver(): NodeId {
    return this.to.host.name;
  }

  /** Sends the final ACK of the handshake, after which the listener can accept the connection. */
  open(): void {
    this.opening = true;
    this.sendPending();
  }

  /** Buffers as many bytes as fit, and returns their number. After a short write, the writer is notified when there is room again. */
  write(bytes: Uint8Array): number {
    const accepted = Math.max(0, Math.min(this.room, bytes.length));
    if (accepted < bytes.length) this.writerWaits = true;
    this.undelivered += accepted;
    this.unsent.push(accepted === bytes.length ? bytes : bytes.subarray(0, accepted));
    this.sendPending();
    return accepted;
  }

  /** Sends nothing until the returned function is called, as if the writer had not yet made its call. */
  hold(): Release {
    this.isHeld = true;
    return (sends) => {
      this.isHeld = false;
      if (!sends) this.discardUnsent();
      this.sendPending();
    };
  }

  /** Resets only the sender's end. The returned function delivers the data that had not arrived by then, followed by a FIN. */
  resetSender(): Release {
    const { from, to, unsent } = this;
    if (!from.isOpen || this.isFinDelivered) return () => {};
    for (const { kind, bytes } of [...this.flight.drop()].reverse()) this.putBack(kind, bytes);
    const segments: [SegmentKind, Uint8Array][] = this.opening ? [[OPEN, EMPTY_PACKET]] : [];
    while (unsent.size > 0) segments.push([DATA, unsent.take(unsent.size)]);
    segments.push([FIN, EMPTY_PACKET]);
    this.stop();
    resetEnd(from);
    return () => {
      const at = this.wires.now;
      for (const [kind, bytes] of segments) {
        if (!to.host.powered || !to.isOpen) return;
        if (!this.deliver({ kind, bytes, at, message: this.traceSegment(kind, bytes, at) })) break;
      }
      if (to.isOpen) this.wires.at(at, () => to.onReadable());
    };
  }

  /** Sends a FIN after the written data. */
  finish(): void {
    this.finishing = true;
    this.sendPending();
  }

  /** Sends a reset, and discards the unsent data. */
  abort(): void {
    this.stop();
    this.sendSegment(RESET, EMPTY_PACKET);
  }

  /** Stops sending. Segments in flight still arrive. */
  stop(): void {
    this.opening = false;
    this.finishing = false;
    this.discardUnsent();
    this.retry.stop();
  }

  /** Called after the receiver has read. Sends a window update if the sender is waiting for one. */
  drained(): void {
    if (!this.isWindowClosed || this.to.window < RECEIVE_BUFFER / 2) return;
    const at = this.wires.carry(this.to.host, this.from.host, EMPTY_PACKET);
    if (at !== LOST) this.wires.at(at, () => this.reopen());
  }

  /** Makes the segments in flight arrive no later than `by`. */
  hasten(by: Nanos): void {
    this.flight.hasten(by);
  }

  /** Probes the other end. If the link resets connections, this one is reset at both ends. */
  probe(): ProbeResult {
    const { wires, from, to } = this;
    if (!wires.resets(from.host, to.host) && !wires.resets(to.host, from.host)) return probe(wires, from, to);
    this.resetBothEnds();
    return 'alive';
  }

  /** The free space in the send buffer, in bytes. */
  get room(): number {
    return Math.max(0, this.capacity - this.buffered);
  }

  /** Whether the send buffer has room. If not, the writer is notified once it has. */
  get hasRoom(): boolean {
    if (this.room > 0) return true;
    this.writerWaits = true;
    return false;
  }

  /** The number of bytes that are written and not yet acknowledged. */
  get buffered(): number {
    return this.unsent.size + this.flight.bytes + this.unacknowledged;
  }

  private discardUnsent(): void {
    this.unsent.clear();
    this.hasDiscarded = true;
  }

  private sendPending(): void {
    while (!this.stalled && !this.isHeld && this.from.isOpen) {
      if (this.opening) {
        this.opening = false;
        this.sendSegment(OPEN, EMPTY_PACKET);
      } else if (this.unsent.size > 0) {
        const window = this.to.window - this.flight.bytes;
        if (window <= 0) {
          this.isWindowClosed = true;
          this.retry.start(this.windowProbes++, this.from.userTimeout);
          return;
        }
        const maxSegment = this.wires.maxBurst(this.from.host, this.to.host);
        this.sendSegment(DATA, this.unsent.take(Math.min(window, maxSegment)));
      } else if (this.finishing) {
        this.finishing = false;
        this.sendSegment(FIN, EMPTY_PACKET);
      } else return;
    }
  }

  private sendSegment(kind: SegmentKind, bytes: Uint8Array): void {
    const { wires, from, to, flight } = this;
    const arrival = wires.carry(from.host, to.host, bytes);
    if (arrival === LOST) {
      this.traceSegment(kind, bytes, LOST);
      if (wires.resets(from.host, to.host)) this.resetBothEnds();
      else {
        this.putBack(kind, bytes);
        this.stall();
      }
      return;
    }
    const at = flight.inOrder(arrival);
    const splitAt = kind === DATA ? wires.splitPoint(from.host, to.host, bytes.length, at) : bytes.length;
    const first = splitAt < bytes.length ? bytes.subarray(0, splitAt) : bytes;
    flight.add({ kind, bytes: first, at, message: this.traceSegment(kind, first, at) });
    if (first === bytes) return;
    const rest = bytes.subarray(splitAt);
    const later = at + wires.gap(to.host, at);
    flight.add({ kind, bytes: rest, at: later, message: this.traceSegment(kind, rest, later) });
  }

  /** Records a segment in the trace, if there is one, and returns its message number. */
  private traceSegment(kind: SegmentKind, bytes: Uint8Array, at: Nanos): number {
    const { wires, from, to } = this;
    if (wires.listener === null) return 0;
    const content = contentOf(from.port, to.port, kind, bytes);
    return wires.listener.sent(from.host.name, to.host.name, at === LOST ? null : at, content, bytes);
  }

  private arrive(): void {
    const { wires, from, to, flight } = this;
    if (wires.resets(from.host, to.host)) {
      this.resetBothEnds();
      return;
    }
    let arrived = 0;
    for (let segment = flight.next(); segment !== null; segment = flight.next()) {
      const { kind, bytes } = segment;
      if (to.host.powered && !to.isOpen && kind !== RESET) {
        this.respondWithReset(segment);
        return;
      }
      if (!to.host.powered || !this.deliver(segment)) {
        this.requeue(segment);
        return;
      }
      // SYN and FIN count as a byte (RFC 9293, 3.4).
      arrived += kind === DATA ? bytes.length : 1;
    }
    if (to.isOpen) to.onReadable();
    this.acknowledge(arrived);
    flight.wait();
  }

  private deliver({ kind, bytes, message }: Segment): boolean {
    const { wires, from, to } = this;
    if (wires.listener !== null) {
      const content = contentOf(from.port, to.port, kind, bytes);
      wires.listener.received(message, from.host.name, to.host.name, content, bytes);
    }
    if (kind === RESET) {
      resetEnd(to);
      return true;
    }
    if (kind === DATA) {
      this.undelivered -= bytes.length;
      invariant(!this.isFinDelivered, 'no TCP data arrives after the FIN');
      invariant(this.undelivered >= 0, 'TCP delivers no more bytes than were written', this.undelivered);
    } else if (kind === FIN) {
      invariant(
        this.undelivered === 0 || this.hasDiscarded,
        'TCP delivers every byte before the FIN',
        this.undelivered,
      );
      this.isFinDelivered = true;
    }
    return to.accept(kind, bytes);
  }

  private acknowledge(arrived: number): void {
    const { wires, from, to } = this;
    if (!from.isOpen) return;
    if (this.writerWaits || !wires.faultless(to.host, from.host)) {
      const at = wires.carry(to.host, from.host, EMPTY_PACKET);
      if (at === LOST && wires.resets(to.host, from.host)) {
        this.resetBothEnds();
        return;
      }
      if (at === LOST) {
        this.unacknowledged += arrived;
        this.retry.start(this.retry.tries, this.from.userTimeout);
        return;
      }
      if (this.writerWaits) wires.at(at, () => this.notifyWriter());
    }
    this.acknowledged();
  }

  private acknowledged(): void {
    this.unacknowledged = 0;
    this.retry.tries = 0;
    if (!this.stalled && !this.isWindowClosed) this.retry.stop();
    if (this.isFinDelivered) this.from.onFinAcknowledged();
  }

  private notifyWriter(): void {
    if (!this.writerWaits || !this.from.isOpen || this.buffered > this.capacity / 2) return;
    this.writerWaits = false;
    this.from.onWritable();
  }

  private reopen(): void {
    if (!this.isWindowClosed) return;
    this.isWindowClosed = false;
    this.windowProbes = 0;
    if (!this.stalled && this.unacknowledged === 0) this.retry.stop();
    this.sendPending();
  }

  /** Requeues this segment and all later segments, because the receiver did not accept it. */
  private requeue(segment: Segment): void {
    for (const { kind, bytes } of [segment, ...this.flight.drop()].reverse()) this.putBack(kind, bytes);
    this.stall();
  }

  private putBack(kind: SegmentKind, bytes: Uint8Array): void {
    if (kind === DATA) this.unsent.putBack(bytes);
    else if (kind === OPEN) this.opening = true;
    else if (kind === FIN) this.finishing = true;
  }

  private stall(): void {
    if (!this.from.isOpen) {
      this.stop();
      return;
    }
    this.stalled = true;
    this.retry.start(this.retry.tries, this.from.userTimeout);
  }

  /** Responds with a reset, because the receiver has dropped the connection. */
  private respondWithReset(segment: Segment): void {
    const { wires, from, to } = this;
    const at = wires.carry(to.host, from.host, EMPTY_PACKET);
    if (at === LOST) {
      this.requeue(segment);
      return;
    }
    this.hasDiscarded = true;
    this.flight.drop();
    wires.at(at, () => resetEnd(from));
  }

  /** Resets both ends because of a link fault. */
  resetBothEnds(): void {
    const { wires, from, to } = this;
    this.flight.drop();
    this.stop();
    wires.soon(() => {
      resetEnd(from);
      resetEnd(to);
    });
  }

  private retransmit(): void {
    const { from, retry } = this;
    if (!from.isOpen) return;
    const hasTimedOut = from.userTimeout > 0 && this.wires.now >= retry.since + from.userTimeout;
    if (hasTimedOut || retry.tries >= (from.orphan ? ORPHAN_RETRIES : RETRIES)) {
      from.broken('ETIMEDOUT');
      return;
    }
    retry.tries++;
    if (this.unacknowledged > 0 || this.isWindowClosed) {
      const result = this.probe();
      if (result === 'unknown') resetEnd(from);
      if (result === 'silent') this.stall();
      if (result !== 'alive') return;
      this.acknowledged();
      this.notifyWriter();
    }
    this.stalled = false;
    this.isWindowClosed = false;
    this.sendPending();
  }
}

function resetEnd(end: End): void {
  if (end.isOpen) end.broken('ECONNRESET');
}
