import { ALL_MONEY, FIRST_ACCOUNT } from '../../../core/world/bank-accounts.ts';
import type { Completion, Invocation } from '../../../core/world/client.ts';

/** The values that a transaction has read or will write, by key. */
export type Workspace = Map<string, unknown>;

/** A workload's operation as a transaction. */
export interface Transaction {
  /** The keys to read, or null for all keys. */
  readonly reads: readonly string[] | null;
  readonly writes: readonly string[];
  /** Computes the completion and the writes from the values read. A failed completion commits nothing. */
  run(read: Workspace): { readonly completion: Completion; readonly written: Workspace };
}

type MicroOperation = readonly [f: 'r' | 'append', key: string | number, value: unknown];

const EMPTY: Workspace = new Map();
const ACCOUNT_PREFIX = 'account:';

/** The initial values of a workload's keys. */
export function initialValuesOf(workload: string): ReadonlyMap<string, unknown> {
  return workload === 'bank' ? new Map([[`${ACCOUNT_PREFIX}${FIRST_ACCOUNT}`, ALL_MONEY]]) : EMPTY;
}

export function transactionOf(workload: string, { f, value }: Invocation): Transaction {
  if (workload !== 'bank') return listTransaction(value as readonly MicroOperation[]);
  return f === 'read' ? readAllBalances() : transfer(value as Parameters<typeof transfer>[0]);
}

function listTransaction(operations: readonly MicroOperation[]): Transaction {
  const keysOf = (f: string) => operations.filter(([micro]) => micro === f).map(([, key]) => String(key));
  return {
    reads: keysOf('r'),
    writes: keysOf('append'),
    run(read) {
      const lists: Workspace = new Map(read);
      const value = operations.map(([f, key, element]) => {
        const list = (lists.get(String(key)) ?? null) as readonly unknown[] | null;
        if (f === 'r') return [f, key, list];
        lists.set(String(key), [...(list ?? []), element]);
        return [f, key, element];
      });
      const written = new Map(keysOf('append').map((key) => [key, lists.get(key)]));
      return { completion: { type: 'ok', value }, written };
    },
  };
}

function transfer(move: {
  readonly from: number;
  readonly to: number;
  readonly amount: number;
}): Transaction {
  const [from, to] = [`${ACCOUNT_PREFIX}${move.from}`, `${ACCOUNT_PREFIX}${move.to}`];
  return {
    reads: [],
    writes: [from, to],
    run(read) {
      const balance = (account: string) => (read.get(account) ?? 0) as number;
      if (balance(from) < move.amount)
        return { completion: { type: 'fail', error: 'insufficient' }, written: EMPTY };
      const written: Workspace = new Map([
        [from, balance(from) - move.amount],
        [to, balance(to) + move.amount],
      ]);
      return { completion: { type: 'ok' }, written };
    },
  };
}

function readAllBalances(): Transaction {
  return {
    reads: null,
    writes: [],
    run(read) {
      // Skip accounts that did not exist yet at the snapshot's timestamp.
      const existing = [...read].filter(([, value]) => value !== null);
      const balances = existing.map(([key, value]) => [key.slice(ACCOUNT_PREFIX.length), value] as const);
      return { completion: { type: 'ok', value: Object.fromEntries(balances) }, written: EMPTY };
    },
  };
}
