import type { NodeId } from '../../../../core/faults/fault.ts';
import { shardOf, type Work } from './transfers.ts';

/** The initial balance of every account. */
const INITIAL_BALANCE = 100;

/** The locks on an account: one exclusive writer, or any number of readers. */
interface Locks {
  writer: Work['txn'] | null;
  readonly readers: Set<Work['txn']>;
}

/** Balances by account name. */
export type Balances = Readonly<Record<string, number>>;

/**
 * The accounts of one node, under strict two-phase locking (Eswaran et al. 1976): a transaction holds its locks until it
 * commits or aborts. A transaction fails instead of waiting for a lock, so there are no deadlocks.
 */
export class Shard {
  private readonly node: NodeId;
  private readonly balances = new Map<string, number>();
  private readonly locks = new Map<string, Locks>();
  private readonly prepared = new Map<Work['txn'], Work>();

  constructor(node: NodeId) {
    this.node = node;
  }

  /** Locks the transaction's accounts on this shard. Returns false, locking nothing, on a conflict or an overdraft. */
  prepare(work: Work): boolean {
    const accounts = this.accountsOf(work);
    const write = work.f === 'transfer';
    if (accounts.some((account) => this.isLocked(account, write))) return false;
    if (work.f === 'transfer' && shardOf(work.from) === this.node && this.balance(work.from) < work.amount)
      return false;
    for (const account of accounts) {
      const locks = this.locksOf(account);
      if (write) locks.writer = work.txn;
      else locks.readers.add(work.txn);
    }
    this.prepared.set(work.txn, work);
    return true;
  }

  /** The balances that a prepared read transaction sees on this shard. */
  read(work: Work): Balances {
    return Object.fromEntries(this.accountsOf(work).map((account) => [account, this.balance(account)]));
  }

  /** Applies this shard's part of a prepared transaction and releases its locks. */
  commit(txn: Work['txn']): void {
    const work = this.prepared.get(txn);
    if (work === undefined) return;
    if (work.f === 'transfer') {
      this.add(work.from, -work.amount);
      this.add(work.to, work.amount);
    }
    this.release(work);
  }

  /** Releases the locks of a prepared transaction. */
  abort(txn: Work['txn']): void {
    const work = this.prepared.get(txn);
    if (work !== undefined) this.release(work);
  }

  private release(work: Work): void {
    this.prepared.delete(work.txn);
    for (const account of this.accountsOf(work)) {
      const locks = this.locksOf(account);
      if (locks.writer === work.txn) locks.writer = null;
      locks.readers.delete(work.txn);
    }
  }

  private accountsOf(work: Work): readonly string[] {
    const accounts = work.f === 'read' ? work.accounts : [work.from, work.to];
    return accounts.filter((account) => shardOf(account) === this.node);
  }

  private isLocked(account: string, write: boolean): boolean {
    const { writer, readers } = this.locksOf(account);
    return writer !== null || (write && readers.size > 0);
  }

  private locksOf(account: string): Locks {
    let locks = this.locks.get(account);
    if (locks === undefined) this.locks.set(account, (locks = { writer: null, readers: new Set() }));
    return locks;
  }

  private balance(account: string): number {
    return this.balances.get(account) ?? INITIAL_BALANCE;
  }

  private add(account: string, amount: number): void {
    if (shardOf(account) === this.node) this.balances.set(account, this.balance(account) + amount);
  }
}
