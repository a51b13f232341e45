import { connect, type Socket } from 'node:net';

/** Maximum bytes queued for a peer. Further frames are dropped, as by a router with a full buffer. */
const MAX_QUEUED_BYTES = 8 * 1024 * 1024;

/** Timeout for establishing a connection. After a timeout, the next message tries again. */
const CONNECT_TIMEOUT_MS = 1_000;

/** An outgoing connection to one peer, opened on demand. Frames that cannot be sent are lost. */
export class Outgoing {
  private readonly address: string;
  private readonly port: number;
  private socket: Socket | null = null;
  private connected = false;
  /** Frames queued until the socket connects. */
  private queue: Buffer[] = [];
  private queuedBytes = 0;

  constructor(address: string, port: number) {
    this.address = address;
    this.port = port;
  }

  send(frame: Buffer): void {
    const socket = this.socket ?? this.open();
    const queued = this.connected ? socket.writableLength : this.queuedBytes;
    if (queued + frame.length > MAX_QUEUED_BYTES) return;
    if (this.connected) {
      socket.write(frame);
      return;
    }
    this.queue.push(frame);
    this.queuedBytes += frame.length;
  }

  private open(): Socket {
    const socket = connect({ host: this.address, port: this.port, noDelay: true });
    this.socket = socket;
    const connectTimer = setTimeout(() => socket.destroy(), CONNECT_TIMEOUT_MS);
    socket.once('connect', () => {
      clearTimeout(connectTimer);
      this.connected = true;
      for (const frame of this.queue) socket.write(frame);
      this.clearQueue();
    });
    // Errors are handled by the `close` event that follows.
    socket.on('error', () => {});
    socket.resume();
    socket.once('close', () => {
      clearTimeout(connectTimer);
      this.socket = null;
      this.connected = false;
      this.clearQueue();
    });
    return socket;
  }

  private clearQueue(): void {
    this.queue = [];
    this.queuedBytes = 0;
  }
}
