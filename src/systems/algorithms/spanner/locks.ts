import type { Txn } from './messages.ts';

interface Request {
  readonly txn: Txn;
  readonly age: string;
  readonly key: string;
  readonly exclusive: boolean;
  readonly granted: (granted: boolean) => void;
}

/** The holders of one key's lock. The value is true for an exclusive lock. */
type Holders = Map<Txn, boolean>;

/**
 * A leader's lock table (Corbett et al. 2012, §4.2.1). Wound-wait prevents deadlocks (Rosenkrantz, Stearns and Lewis
 * 1978): an older transaction aborts a younger holder and takes its lock, while a younger one waits for an older holder.
 */
export class Locks {
  private readonly holders = new Map<string, Holders>();
  private readonly ages = new Map<Txn, string>();
  /** Transactions that are about to commit, and so can no longer be wounded. */
  private readonly committing = new Set<Txn>();
  private waiting: Request[] = [];

  /** Requests a lock. Calls `granted(true)` once it is held, or `granted(false)` if the transaction is aborted first. */
  request(request: Request): void {
    this.ages.set(request.txn, request.age);
    this.waiting.push(request);
    this.grantWaiting();
  }

  holds(txn: Txn, key: string, exclusive: boolean): boolean {
    const heldExclusively = this.holders.get(key)?.get(txn);
    return heldExclusively !== undefined && (heldExclusively || !exclusive);
  }

  /** Marks a transaction as committing, so that it can no longer be wounded. */
  markCommitting(txn: Txn): void {
    this.committing.add(txn);
  }

  isCommitting(txn: Txn): boolean {
    return this.committing.has(txn);
  }

  /** Restores the locks of a transaction that an earlier leader prepared. */
  restore(txn: Txn, keys: Iterable<readonly [key: string, exclusive: boolean]>): void {
    this.committing.add(txn);
    for (const [key, exclusive] of keys) this.holdersOf(key).set(txn, exclusive);
  }

  /** Releases the transaction's locks and cancels its pending requests. */
  release(txn: Txn): void {
    this.drop(txn);
    this.grantWaiting();
  }

  /** Releases all locks, after a change of leadership. */
  clear(): void {
    const waiting = this.waiting;
    this.waiting = [];
    this.holders.clear();
    this.committing.clear();
    this.ages.clear();
    for (const { granted } of waiting) granted(false);
  }

  /** The transactions that hold or await a lock and are not committing. */
  active(): Txn[] {
    return [...this.ages.keys()].filter((txn) => !this.committing.has(txn));
  }

  private drop(txn: Txn): void {
    this.ages.delete(txn);
    this.committing.delete(txn);
    for (const holders of this.holders.values()) holders.delete(txn);
    const cancelled = this.waiting.filter((request) => request.txn === txn);
    this.waiting = this.waiting.filter((request) => request.txn !== txn);
    for (const { granted } of cancelled) granted(false);
  }

  /** Grants every request that can be granted, oldest first. */
  private grantWaiting(): void {
    const queue = this.waiting.slice().sort((a, b) => (a.age < b.age ? -1 : 1));
    for (const request of queue) {
      if (!this.waiting.includes(request)) continue;
      const conflicts = this.conflictingHolders(request);
      for (const holder of conflicts) if (this.mayWound(request, holder)) this.drop(holder);
      if (this.conflictingHolders(request).length > 0) continue;
      this.waiting = this.waiting.filter((other) => other !== request);
      const holders = this.holdersOf(request.key);
      holders.set(request.txn, request.exclusive || holders.get(request.txn) === true);
      request.granted(true);
    }
  }

  private conflictingHolders({ txn, key, exclusive }: Request): Txn[] {
    const others = [...this.holdersOf(key)].filter(([holder]) => holder !== txn);
    return others.filter(([, heldExclusively]) => heldExclusively || exclusive).map(([holder]) => holder);
  }

  private mayWound({ age }: Request, holder: Txn): boolean {
    const other = this.ages.get(holder);
    return other !== undefined && age < other && !this.committing.has(holder);
  }

  private holdersOf(key: string): Holders {
    let holders = this.holders.get(key);
    if (holders === undefined) this.holders.set(key, (holders = new Map()));
    return holders;
  }
}
