import type { Nanos } from '../../../core/world/nanos.ts';
import type { StateMachine } from '../shared/multi-paxos/node.ts';
import type { Answer, Operation } from '../shared/state-machine.ts';

/** A lock, and the resource that it guards. */
interface Lock {
  /** The fencing token of the latest acquisition. Each acquisition increments it. */
  token: number;
  held: boolean;
  /** Local time at which this replica applied the acquisition, so never earlier than the grant. Not replicated. */
  since: Nanos;
  /** The token of the write that the resource accepted last. */
  written: number;
}

/** A lock whose lease has expired. */
export interface Overdue {
  readonly key: string;
  readonly token: number;
}

/** Locks with fencing tokens (Burrows, Chubby, 2006, §2.4: sequencers; Gray and Cheriton, Leases, 1989). */
export class Locks implements StateMachine {
  private readonly locks = new Map<string, Lock>();
  private readonly clock: () => Nanos;
  private readonly bugs: ReadonlySet<string>;

  constructor(clock: () => Nanos, bugs: ReadonlySet<string>) {
    this.clock = clock;
    this.bugs = bugs;
  }

  perform({ f, key, value }: Operation): Answer {
    const lock = this.lock(String(key));
    switch (f) {
      case 'acquire':
        return this.acquire(lock);
      case 'release':
        // The token check stops a client with an expired lease from releasing the next holder's lock.
        return release(lock, this.bugs.has('release-without-token') ? lock.token : (value as number));
      case 'expire':
        return release(lock, value as number);
      case 'write':
        return this.write(lock, (value as { readonly token: number }).token);
      default:
        return { type: 'fail', error: 'unsupported' };
    }
  }

  /** The locks that have been held for at least `lease`, by this replica's clock. */
  overdue(lease: Nanos): Overdue[] {
    const now = this.clock();
    return [...this.locks]
      .filter(([, { held, since }]) => held && now - since >= lease)
      .map(([key, { token }]) => ({ key, token }));
  }

  private acquire(lock: Lock): Answer {
    if (lock.held) return { type: 'fail', error: 'held' };
    lock.held = true;
    lock.token++;
    lock.since = this.clock();
    return { type: 'ok', value: lock.token };
  }

  /** Writes to the resource. The resource ignores leases, and only rejects tokens older than the last accepted one. */
  private write(lock: Lock, token: number): Answer {
    const after = lock.written;
    // Fencing is needed because a holder may not notice that its lease expired, or its write may be delayed.
    if (token < after && !this.bugs.has('no-fencing')) return { type: 'fail', error: 'fenced' };
    lock.written = token;
    return { type: 'ok', value: { after } };
  }

  private lock(key: string): Lock {
    let lock = this.locks.get(key);
    if (lock === undefined) {
      lock = { token: 0, held: false, since: 0, written: 0 };
      this.locks.set(key, lock);
    }
    return lock;
  }
}

/** Releases the lock if it is held with this token. */
function release(lock: Lock, token: number): Answer {
  if (!lock.held || lock.token !== token) return { type: 'fail', error: 'not-held' };
  lock.held = false;
  return { type: 'ok', value: null };
}
