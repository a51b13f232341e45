import { MILLISECOND, type Nanos } from '../../../../core/world/nanos.ts';
import type { Alarm } from '../../../sim/event-queue.ts';
import type { StreamSocket } from '../../../sim/sockets/stream-socket.ts';
import { NEXT_ITERATION_NS } from '../../bindings/network/native-handle.ts';
import type { StreamHandle } from '../../bindings/network/stream-handle.ts';
import { type HttpSocket, type PlainResponse, RESPONSE_WAIT_MS } from '../control-process/protocol.ts';
import { type ParsedResponse, parseResponse } from './plain-response.ts';

/** The part of a simulation that a borrowed socket uses. */
interface Timeline {
  readonly now: Nanos;
  at(time: Nanos, act: () => void): Alarm;
}

/**
 * Exchanges HTTP messages on a TCP connection of the clients, without their streams. It runs outside their realm, so V8 optimizes it
 * once for all runs. It consumes nothing until a response is accepted, so the connection can be given back to its handle at any time.
 */
export class BorrowedSocket implements HttpSocket {
  private readonly sim: Timeline;
  private readonly handle: StreamHandle;
  private readonly socket: StreamSocket;
  private readonly handleListener: StreamSocket['onReady'];
  private readonly listener: (response: PlainResponse | null) => void;
  private timeout: Alarm | null = null;
  private isWatching = false;
  private latest: { readonly response: ParsedResponse; readonly length: number } | null = null;
  private reusableAt: Nanos = 0;

  /** `listener` must enter the clients' process. */
  constructor(sim: Timeline, handle: StreamHandle, listener: (response: PlainResponse | null) => void) {
    this.sim = sim;
    this.handle = handle;
    this.socket = handle.stream as StreamSocket;
    this.listener = listener;
    this.handleListener = this.socket.onReady;
    this.socket.onReady = (readiness) => {
      if (readiness !== 'writable') this.report();
    };
  }

  get isReusable(): boolean {
    return this.isWatching && this.sim.now >= this.reusableAt;
  }

  get hasTimedOut(): boolean {
    return !this.socket.isReadable;
  }

  send(request: string): boolean {
    const { socket } = this;
    const bytes = Buffer.from(request);
    if (socket.isReadable || socket.room < bytes.length) return false;
    socket.write(bytes);
    this.handle.bytesWritten += bytes.length;
    this.watch(RESPONSE_WAIT_MS);
    return true;
  }

  accept(): boolean {
    const { response, length } = this.latest!;
    this.latest = null;
    this.socket.read(length);
    this.handle.bytesRead += length;
    if (response.keepAlive <= 0 || this.socket.isReadable) return false;
    // Like undici, wait one iteration of the event loop, in which the server may still close the connection.
    this.reusableAt = this.sim.now + NEXT_ITERATION_NS;
    this.watch(response.keepAlive);
    return true;
  }

  giveBack(): void {
    const { sim, socket, handleListener } = this;
    this.unwatch();
    socket.onReady = handleListener;
    if (socket.isReadable) sim.at(sim.now, () => handleListener('readable'));
  }

  private watch(milliseconds: number): void {
    this.unwatch();
    this.isWatching = true;
    this.timeout = this.sim.at(this.sim.now + milliseconds * MILLISECOND, this.report);
  }

  private unwatch(): void {
    this.isWatching = false;
    if (this.timeout !== null) this.timeout.wake = null;
    this.timeout = null;
  }

  private readonly report = (): void => {
    if (!this.isWatching) return;
    this.unwatch();
    const bytes = Buffer.allocUnsafe(this.socket.waiting);
    this.socket.copy(bytes);
    const response = parseResponse(bytes);
    this.latest = response && { response, length: bytes.length };
    this.listener(response);
  };
}
