import type { Completion, Nanos } from '../toolkit.ts';

/** The resource that a lock guards: a value, and the token of its last writer. */
export interface Resource {
  readonly token: number;
  readonly value: unknown;
}

/** Stores locks and the resources that they guard. `Entry` is the handle that the store needs to release a lock. */
export interface LockStore<Entry> {
  /** Acquires a lock, which expires automatically when its lease ends. Returns null if the lock is already held. */
  acquire(name: string): Promise<{ readonly token: number; readonly entry: Entry } | null>;
  /** Releases a lock. Returns false if its entry no longer exists. */
  release(name: string, entry: Entry): Promise<boolean>;
  /**
   * Reads the resource. `current` is null if it was never written. `replace` is a compare-and-set against this read: it
   * returns false if the resource has changed since.
   */
  resource(name: string): Promise<{
    readonly current: Resource | null;
    replace(replacement: Resource): Promise<boolean>;
  }>;
}

interface HeldLock<Entry> {
  readonly token: number;
  readonly entry: Entry;
  /** When the holder must assume that its lease has expired, in ms of `performance.now()`. */
  readonly expiresAt: number;
}

/**
 * The client side of locks with leases and fencing tokens. The holder measures its lease from before it sent the
 * request, and the servers measure it from later, so the holder never overestimates the lease.
 */
export class LeasedLocks<Entry> {
  private readonly store: LockStore<Entry>;
  private readonly leaseDuration: Nanos;
  private readonly held = new Map<string, HeldLock<Entry>>();

  constructor(store: LockStore<Entry>, leaseDuration: Nanos) {
    this.store = store;
    this.leaseDuration = leaseDuration;
  }

  async acquire(name: string): Promise<Completion> {
    const requestedAt = performance.now();
    const grant = await this.store.acquire(name);
    if (grant === null) return { type: 'fail', error: 'held' };
    this.held.set(name, { ...grant, expiresAt: requestedAt + this.leaseDuration / 1e6 });
    return { type: 'ok', value: { token: grant.token, lease: this.leaseDuration } };
  }

  async release(name: string, token: number): Promise<Completion> {
    const held = this.held.get(name);
    this.held.delete(name);
    if (held?.token !== token) return { type: 'fail', error: 'not-held' };
    return (await this.store.release(name, held.entry))
      ? { type: 'ok' }
      : { type: 'fail', error: 'not-held' };
  }

  /** Writes to the guarded resource. The write is fenced off if the resource has already seen a newer token. */
  async write(name: string, { token, value }: FencedWrite): Promise<Completion> {
    const held = this.held.get(name);
    if (held?.token !== token || performance.now() > held.expiresAt)
      return { type: 'fail', error: 'lease-over' };
    for (;;) {
      const { current, replace } = await this.store.resource(name);
      if (current !== null && current.token > token) return { type: 'fail', error: 'fenced' };
      // If `replace` fails, another client wrote in between and this write had no effect, so retry.
      if (await replace({ token, value })) return { type: 'ok', value: { after: current?.token ?? null } };
    }
  }
}

/** A value to write to a lock's resource, with the writer's fencing token. */
export interface FencedWrite {
  readonly token: number;
  readonly value?: unknown;
}

/** Whether a write's value carries a fencing token, and so targets a lock's resource instead of a register. */
export function hasFencingToken(value: unknown): value is FencedWrite {
  return typeof value === 'object' && value !== null && 'token' in value;
}
