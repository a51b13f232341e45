import type { NetworkError } from '../../../sim/sockets/errors.ts';
import { errnoOf, OK } from '../errno.ts';

/** The writable side of a socket. */
interface Writable {
  write(bytes: Uint8Array): number | NetworkError;
}

/** A write that did not fit in the kernel's buffer. */
interface Write {
  readonly request: object;
  rest: Uint8Array;
}

/** Data that a process has written but its kernel has not yet accepted. As in libuv, it is lost if the process dies. */
export class WriteQueue {
  /** Number of queued bytes. */
  size = 0;
  private readonly writes: Write[] = [];
  private readonly done: (request: object, status: number) => void;

  /** `done` is called when a queued write completes. */
  constructor(done: (request: object, status: number) => void) {
    this.done = done;
  }

  get isEmpty(): boolean {
    return this.writes.length === 0;
  }

  /** Tries to write immediately, unless earlier writes are queued. Returns the number of bytes accepted. */
  offer(socket: Writable, bytes: Uint8Array): number | NetworkError {
    return this.isEmpty ? socket.write(bytes) : 0;
  }

  push(request: object, rest: Uint8Array): void {
    this.writes.push({ request, rest });
    this.size += rest.length;
  }

  /** Continues the queued writes. Call it when the socket becomes writable or reports an error. */
  flush(socket: Writable): void {
    for (let first = this.writes[0]; first !== undefined; first = this.writes[0]) {
      const accepted = socket.write(first.rest);
      const bytes = typeof accepted === 'number' ? accepted : first.rest.length;
      this.size -= bytes;
      first.rest = first.rest.subarray(bytes);
      if (first.rest.length > 0) return;
      this.writes.shift();
      this.done(first.request, typeof accepted === 'number' ? OK : errnoOf(accepted));
    }
  }

  cancel(): void {
    this.size = 0;
    for (const { request } of this.writes.splice(0)) this.done(request, errnoOf('ECANCELED'));
  }
}
