import type { Kernel } from '../../machine/kernel.ts';
import type { Handle, Owner } from '../owner.ts';
import { Referenced } from '../referenced.ts';

/** Time until the next round of the event loop (ns). */
export const NEXT_ROUND = 1_000;

/** Base of the handles of libuv, as `HandleWrap` presents them to Node's library. */
export abstract class NativeHandle extends Referenced implements Handle {
  protected readonly process: Owner;
  /** Machine on which it was made. */
  protected readonly machine: Kernel;
  protected isClosed = false;
  /** Requests under way, which keep the process alive even if the handle doesn't. */
  protected requests = 0;
  /** Whether a fault of its machine has closed it, and not the program. */
  private isLost = false;

  constructor(owner: Owner) {
    super();
    this.process = owner;
    this.machine = owner.here;
    owner.handles.add(this);
    owner.async.captured(this);
  }

  /** Whether it may still call the program. */
  protected abstract readonly isActive: boolean;
  /** Closes it on its machine. */
  protected abstract leave(): void;

  /** Ends the requests that are still under way when the handle is closed. */
  protected callOff(): void {}

  get keepsAlive(): boolean {
    return this.requests > 0 || (this.isRefed && this.isActive);
  }

  get awaits(): string | null {
    return this.requests > 0 ? 'a network request' : null;
  }

  close(closed?: () => void): void {
    if (this.isClosed) return;
    this.isClosed = true;
    if (!this.isLost) this.leave();
    this.process.handles.delete(this);
    this.process.later(NEXT_ROUND, () => {
      this.callOff();
      this.process.async.as(this, () => closed?.call(this));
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

  /** Notifies the program that its machine has closed it, if there is a way. */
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

  /** Ends a request, in the async context in which it was made. */
  protected complete(request: object, act: () => void): void {
    this.process.async.as(request, () => {
      this.requests--;
      act();
    });
  }
}
