import type { Kernel } from '../../machine/kernel.ts';
import type { Handle, Owner } from '../owner.ts';
import { Referenced } from '../referenced.ts';

/** Virtual time until the next iteration of the event loop, in ns. */
export const NEXT_ITERATION_NS = 1_000;

/** Base class of simulated libuv handles, with the interface that `HandleWrap` presents to Node's library. */
export abstract class NativeHandle extends Referenced implements Handle {
  protected readonly process: Owner;
  /** The machine on which the handle was created. */
  protected readonly machine: Kernel;
  protected isClosed = false;
  /** Number of pending requests, which keep the process alive even if the handle does not. */
  protected requests = 0;
  /** Whether a fault of the machine, rather than the program, closed the handle. */
  private isLost = false;

  constructor(owner: Owner) {
    super();
    this.process = owner;
    this.machine = owner.here;
    owner.handles.add(this);
    owner.async.captured(this);
  }

  /** Whether the handle can still call back into the program. */
  protected abstract readonly isActive: boolean;
  /** Releases the handle's resources on its machine. */
  protected abstract leave(): void;

  /** Cancels the requests that are pending when the handle is closed. */
  protected cancelRequests(): void {}

  get keepsAlive(): boolean {
    return this.requests > 0 || (this.isRefed && this.isActive);
  }

  get awaits(): string | null {
    return this.requests > 0 ? 'a network request' : null;
  }

  close(onClosed?: () => void): void {
    if (this.isClosed) return;
    this.isClosed = true;
    if (!this.isLost) this.leave();
    this.process.handles.delete(this);
    this.process.later(NEXT_ITERATION_NS, () => {
      this.cancelRequests();
      this.process.async.as(this, () => onClosed?.call(this));
    });
  }

  abandon(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.leave();
  }

  lose(machine: Kernel): void {
    if (this.isClosed || this.isLost || machine !== this.machine) return;
    this.isLost = true;
    this.leave();
    machine.at(machine.now, () => this.lost());
  }

  /** Notifies the program, where possible, that a fault closed the handle. */
  protected lost(): void {}

  override hasRef(): boolean {
    return super.hasRef() && !this.isClosed;
  }

  getProviderType(): number {
    return 0;
  }

  asyncReset(): void {}

  /** Sockets of simulated processes have no file descriptors. */
  get fd(): number {
    return -1;
  }

  /** Completes a request in the async context in which it was made. */
  protected complete(request: object, callback: () => void): void {
    this.process.async.as(request, () => {
      this.requests--;
      callback();
    });
  }
}
