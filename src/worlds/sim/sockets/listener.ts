import type { StreamSocket } from './stream-socket.ts';

/** A listening socket and its accept queue. */
export class Listener {
  /** Called when the accept queue becomes non-empty. */
  onReady: () => void = () => {};
  /** Whether `onReady` is called for every connection, even if the queue was not empty. */
  notifiesAlways = false;
  isOpen = true;
  /** Whether other sockets may listen on the same port and share its connections (SO_REUSEPORT). */
  readonly shares: boolean;
  private readonly backlog: number;
  private readonly queue: StreamSocket[] = [];

  constructor(backlog: number, shares = false) {
    this.backlog = Math.max(0, backlog);
    this.shares = shares;
  }

  /** Whether the queue is full. Linux keeps one connection more than the backlog. */
  get full(): boolean {
    return this.queue.length > this.backlog;
  }

  get isReady(): boolean {
    return this.queue.length > 0;
  }

  /** Returns the next connection, or null if there is none. */
  accept(): StreamSocket | null {
    return this.queue.shift() ?? null;
  }

  /** Closes the listener, and resets the connections that were not accepted. */
  close(): void {
    this.isOpen = false;
    for (const socket of this.queue.splice(0)) socket.reset();
  }

  /** Queues a new connection. Returns false if the queue is full. */
  readonly take = (socket: StreamSocket): boolean => {
    if (!this.isOpen) {
      socket.reset();
      return true;
    }
    if (this.full) return false;
    this.queue.push(socket);
    if (this.notifiesAlways || this.queue.length === 1) this.onReady();
    return true;
  };
}
