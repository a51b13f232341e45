import type { NetworkError } from '../../../sim/sockets/errors.ts';
import { errnoOf, OK } from '../errno.ts';

/** The part of a socket that takes data. */
interface Writable {
  write(bytes: Uint8Array): number | NetworkError;
}

/** A write for which the kernel had no room at once. */
interface Write {
  readonly request: object;
  rest: Uint8Array;
}

/** Data that a process has written and its kernel has not yet taken. They are lost when the process dies, as in libuv. */
export class WriteQueue {
  /** Bytes that wait. */
  size = 0;
  private readonly writes: Write[] = [];
  private readonly done: (request: object, status: number) => void;

  /** `done` is called at the end of each write that had to wait. */
  constructor(done: (request: object, status: number) => void) {
    this.done = done;
  }

  get isEmpty(): boolean {
    return this.writes.length === 0;
  }

  /** Offers bytes to the kernel. Returns how many it took. */
  offer(socket: Writable, bytes: Uint8Array): number | NetworkError {
    return this.isEmpty ? socket.write(bytes) : 0;
  }

  push(request: object, rest: Uint8Array): void {
    this.writes.push({ request, rest });
    this.size += rest.length;
  }

  /** Writes on, when the kernel has room again or reports an error. */
  flush(socket: Writable): void {
    for (let first = this.writes[0]; first !== undefined; first = this.writes[0]) {
      const taken = socket.write(first.rest);
      const bytes = typeof taken === 'number' ? taken : first.rest.length;
      this.size -= bytes;
      first.rest = first.rest.subarray(bytes);
      if (first.rest.length > 0) return;
      this.writes.shift();
      this.done(first.request, typeof taken === 'number' ? OK : errnoOf(taken));
    }
  }

  cancel(): void {
    this.size = 0;
    for (const { request } of this.writes.splice(0)) this.done(request, errnoOf('ECANCELED'));
  }
}
