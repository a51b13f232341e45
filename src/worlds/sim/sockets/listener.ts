import type { StreamSocket } from './stream-socket.ts';

/** A listening socket, with the connections that its process has not accepted yet. */
export class Listener {
  /** Called when there is a connection to accept, after there was none. */
  onReady: () => void = () => {};
  /** Whether that is called for each connection, even if others still wait. */
  notifiesAlways = false;
  isOpen = true;
  /** Whether other sockets may listen at the same port, so that connections are spread over them (SO_REUSEPORT). */
  readonly shares: boolean;
  private readonly backlog: number;
  private readonly waiting: StreamSocket[] = [];

  constructor(backlog: number, shares = false) {
    this.backlog = Math.max(0, backlog);
    this.shares = shares;
  }

  /** Whether the queue is full. Linux keeps one connection more than the backlog. */
  get full(): boolean {
    return this.waiting.length > this.backlog;
  }

  get isReady(): boolean {
    return this.waiting.length > 0;
  }

  /** Takes the next connection; null if there is none. */
  accept(): StreamSocket | null {
    return this.waiting.shift() ?? null;
  }

  /** Closes it, and resets the connections that were not accepted. */
  close(): void {
    this.isOpen = false;
    for (const socket of this.waiting.splice(0)) socket.reset();
  }

  /** Queues a new connection; false if the queue is full. */
  readonly take = (socket: StreamSocket): boolean => {
    if (!this.isOpen) {
      socket.reset();
      return true;
    }
    if (this.full) return false;
    this.waiting.push(socket);
    if (this.notifiesAlways || this.waiting.length === 1) this.onReady();
    return true;
  };
}
