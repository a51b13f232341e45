import { connect, type Socket } from 'node:net';

/** Maximum bytes queued for a peer. Further frames are dropped, as by a router with a full buffer. */
const MAX_WAITING = 8 * 1024 * 1024;

/** Timeout for establishing a connection. After a timeout, the next message tries again. */
const CONNECT_TIMEOUT_MS = 1_000;

/** An outgoing connection to one peer, opened on demand. Frames that cannot be sent are lost. */
export class Outgoing {
  private readonly address: string;
  private readonly port: number;
  private socket: Socket | null = null;
  private connected = false;
  /** Frames queued until the socket connects. */
  private waiting: Buffer[] = [];
  private bytesWaiting = 0;

  constructor(address: string, port: number) {
    this.address = address;
    this.port = port;
  }

  send(frame: Buffer): void {
    const socket = this.socket ?? this.open();
    const queued = this.connected ? socket.writableLength : this.bytesWaiting;
    if (queued + frame.length > MAX_WAITING) return;
    if (this.connected) {
      socket.write(frame);
      return;
    }
    this.waiting.push(frame);
    this.bytesWaiting += frame.length;
  }

  private open(): Socket {
    const socket = connect({ host: this.address, port: this.port, noDelay: true });
    this.socket = socket;
    const connectTimer = setTimeout(() => socket.destroy(), CONNECT_TIMEOUT_MS);
    socket.once('connect', () => {
      clearTimeout(connectTimer);
      this.connected = true;
      for (const frame of this.waiting) socket.write(frame);
      this.forgetWaiting();
    });
    // Errors are handled by the `close` event that follows.
    socket.on('error', () => {});
    socket.resume();
    socket.once('close', () => {
      clearTimeout(connectTimer);
      this.socket = null;
      this.connected = false;
      this.forgetWaiting();
    });
    return socket;
  }

  private forgetWaiting(): void {
    this.waiting = [];
    this.bytesWaiting = 0;
  }
}
