import type { NodeId } from '../../../../core/faults/fault.ts';

/** A transaction: a transfer or a read. `participants` are the shards that it touches. */
export type Work =
  | {
      readonly f: 'transfer';
      readonly txn: number | string;
      readonly participants: readonly NodeId[];
      readonly from: string;
      readonly to: string;
      readonly amount: number;
    }
  | {
      readonly f: 'read';
      readonly txn: number | string;
      readonly participants: readonly NodeId[];
      readonly accounts: readonly string[];
    };

export type Decision = 'commit' | 'abort';

/** A node's vote or decision in a transaction, with its local time in ns. The checker reads these events. */
export type Event = readonly [what: 'yes' | 'no' | Decision, txn: number | string, time: number];

/** The node that stores an account: the part of the account's name before the colon. */
export function shardOf(account: string): NodeId {
  return account.slice(0, account.indexOf(':'));
}

/** Converts a client's request to a transaction. A transfer carries its own id. A read uses `readId`. */
export function workOf(f: string, value: unknown, readId: string): Work {
  if (f === 'transfer') return { f, ...(value as Omit<Extract<Work, { f: 'transfer' }>, 'f'>) };
  const accounts = value as readonly string[];
  return { f: 'read', txn: readId, participants: [...new Set(accounts.map(shardOf))], accounts };
}
