import type { Nanos } from '../../../core/world/nanos.ts';
import type { Ownership } from '../kernel/users/permissions.ts';

// Events of poll(2) and epoll(7).
export const POLLIN = 0x1;
export const POLLOUT = 0x4;
export const POLLERR = 0x8;
export const POLLHUP = 0x10;
export const POLLRDHUP = 0x2000;
export const POLLNVAL = 0x20;

const POLLRDNORM = 0x40;
const POLLWRNORM = 0x100;

/** Events that are reported whether asked for or not. */
const ALWAYS = POLLERR | POLLHUP | POLLNVAL;

/** The events to report: those for which a descriptor is ready and that are wanted. */
export function eventsFor(ready: number, wanted: number): number {
  const all = ready | ((ready & POLLIN) !== 0 ? POLLRDNORM : 0) | ((ready & POLLOUT) !== 0 ? POLLWRNORM : 0);
  return all & (wanted | ALWAYS);
}

/**
 * An open file description, for which descriptors stand (open(2)): one for all that were made of each other by `dup` and `fork`. Only what
 * could be waited for is simulated; files are the kernel's.
 */
export abstract class Description {
  /** Whether calls wait until they can be answered. */
  blocks = true;
  /** For how long they wait at most (SO_RCVTIMEO and SO_SNDTIMEO in socket(7)); 0: for ever. */
  readTimeout: Nanos = 0;
  writeTimeout: Nanos = 0;
  /** Whether it was opened by a name to read, to write or both, as in the flags of open(2); null: the stand-in of the real kernel knows. */
  access: number | null = null;
  /** Decides who may open it anew by its descriptor's name in /proc; null: everybody, as there is one user. */
  ownership: Ownership | null = null;
  private descriptors = 0;
  /** Replaced on each change, so that listeners may unwatch while they are called. */
  private watchers: readonly (() => void)[] = [];
  private readonly exclusive = new Set<() => boolean>();

  /** Events for which it is ready. */
  abstract readonly ready: number;

  /** How many bytes could be read at once now (FIONREAD). */
  get readable(): number {
    return 0;
  }

  /** Reads at most `limit` bytes. `EAGAIN` if there are none yet, or another error. */
  abstract read(limit: number): Uint8Array | number;

  /** Writes bytes, which must not change afterwards. Gives how many it took, `EAGAIN` if there is no room, or another error. */
  abstract write(bytes: Uint8Array): number;

  /** Nobody has a descriptor for it any more. */
  protected abstract close(): void;

  /** One descriptor more. */
  hold(): this {
    this.descriptors++;
    return this;
  }

  release(): void {
    if (--this.descriptors > 0) return;
    this.close();
    this.watchers = [];
    this.exclusive.clear();
  }

  get isOpen(): boolean {
    return this.descriptors > 0;
  }

  /** Calls `listener` whenever it may have become ready for more. */
  watch(listener: () => void): void {
    const { watchers } = this;
    if (watchers.length === 0) this.watchers = [listener];
    else if (!watchers.includes(listener)) this.watchers = [...watchers, listener];
  }

  /** Calls such listeners only until one gives true, since somebody waits there (EPOLLEXCLUSIVE in epoll_ctl(2)). */
  watchExclusively(listener: () => boolean): void {
    this.exclusive.add(listener);
  }

  unwatch(listener: () => unknown): void {
    this.watchers = this.watchers.filter((other) => other !== listener);
    if (this.exclusive.size > 0) this.exclusive.delete(listener as () => boolean);
  }

  protected get isWatched(): boolean {
    return this.watchers.length > 0;
  }

  protected readonly changed = (): void => {
    for (const listener of this.watchers) listener();
    if (this.exclusive.size > 0) [...this.exclusive].some((listener) => listener());
  };
}
