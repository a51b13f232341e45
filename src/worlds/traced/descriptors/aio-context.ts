import { ERRNO } from '../kernel/errno.ts';
import { type AioRing, EVENT_BYTES } from './aio-ring.ts';
import { Description, POLLIN } from './description.ts';
import type { EventCounter } from './small.ts';

const ONE = Uint8Array.of(1, 0, 0, 0, 0, 0, 0, 0);

/** A request that was submitted and has not completed. */
export interface AioRequest {
  /** The address of its `struct iocb`. */
  readonly address: number;
  /** Its `aio_data`, which the event returns. */
  readonly data: bigint;
  /** The eventfd that counts its completion (IOCB_FLAG_RESFD). */
  readonly counter: EventCounter | null;
  /** Ends the request early. Only polls can be cancelled. */
  cancel?: () => void;
}

/** The completion queue of kernel AIO (io_setup(2)). It has no descriptor, but threads wait for it like for a description. */
export class AioContext extends Description {
  readonly pending = new Set<AioRequest>();
  readonly ring: AioRing;
  isDestroyed = false;

  constructor(ring: AioRing) {
    super();
    this.ring = ring;
    this.hold();
  }

  get ready(): number {
    return this.ring.length > 0 ? POLLIN : 0;
  }

  get isFull(): boolean {
    return this.pending.size + this.ring.length >= this.ring.slots - 1;
  }

  begin(request: AioRequest): void {
    this.pending.add(request);
    request.counter?.hold();
  }

  /** Queues the event of a request. `result` is a byte count, a mask of poll events, or an errno. */
  complete(request: AioRequest, result: number): void {
    if (!this.pending.delete(request)) return;
    const event = Buffer.alloc(EVENT_BYTES);
    event.writeBigUInt64LE(request.data, 0);
    event.writeBigUInt64LE(BigInt(request.address), 8);
    event.writeBigInt64LE(BigInt(result), 16);
    this.ring.push(event);
    request.counter?.write(ONE);
    request.counter?.release();
    this.changed();
  }

  /** Cancels what can be cancelled, and wakes the threads that wait for events. */
  destroy(): void {
    this.isDestroyed = true;
    for (const request of [...this.pending]) request.cancel?.();
    this.changed();
  }

  read(): number {
    return ERRNO.EINVAL;
  }

  write(): number {
    return ERRNO.EINVAL;
  }

  protected close(): void {}
}
