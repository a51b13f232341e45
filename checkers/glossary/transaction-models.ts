import type { ConsistencyModel } from '../transactions/models.ts';

/** A short definition of each transactional consistency model, by name. */
export const TRANSACTION_MODELS: Readonly<Record<ConsistencyModel, string>> = {
  'strict-serializable':
    'transactions take effect one by one, each at an instant between its invocation and its completion',
  'strong-session-serializable':
    "transactions take effect one by one, in an order that keeps each client's own order",
  'strong-snapshot-isolation':
    'snapshot isolation, and a snapshot holds all that was committed before its transaction began',
  serializable: 'the outcome is equivalent to running the transactions one by one in some order',
  'strong-session-snapshot-isolation':
    'snapshot isolation, and a snapshot holds all that its client has committed before',
  'snapshot-isolation':
    'each transaction reads a consistent snapshot, and concurrent writers of one key cannot both commit',
  'update-serializable':
    'update transactions are serializable, and each read-only transaction sees a consistent state',
  'repeatable-read': 'serializable, except for predicate reads (phantoms)',
  'parallel-snapshot-isolation':
    'snapshot isolation in which different sites may see commits in different orders that respect causality',
  prefix: 'each transaction sees a prefix of one total order of commits',
  'forward-consistent-view': 'a transaction sees a consistent view, which may move on while it runs',
  'consistent-view':
    'a transaction that sees another, or what another led to, misses nothing that these depend on',
  'monotonic-snapshot-read': 'reads come from snapshots that only move forward while a transaction runs',
  'monotonic-view': 'what a transaction sees only grows while it runs',
  causal:
    'a transaction that sees another also sees all that causally precede it, including earlier ones of its client, and all clients agree on one order of the writes',
  'strong-session-read-atomic': 'read atomic, counting what the same client did before',
  'strong-session-monotonic-atomic-view': 'monotonic atomic view, counting what the same client did before',
  'causal-cerone': 'a transaction that sees another also sees all that causally precede it',
  'update-atomic': 'read atomic, and no update of a version is lost',
  'read-atomic': 'a transaction is seen whole or not at all',
  'monotonic-atomic-view': 'once a part of a transaction is seen, no later read misses the rest',
  'cursor-stability': 'read committed, and no update through a cursor is lost',
  'strong-read-committed': 'read committed, in an order that keeps real time',
  'strong-session-read-committed': "read committed, in an order that keeps each client's own order",
  'strong-read-uncommitted': 'writes do not interleave, in an order that keeps real time',
  'strong-session-read-uncommitted':
    "writes do not interleave, in an order that keeps each client's own order",
  'read-committed':
    'no transaction reads what was aborted, overwritten within its transaction, or not yet written',
  'read-uncommitted': 'the writes of transactions do not interleave',
  PRAM: "each client sees the transactions of every client in that client's order",
  'read-your-writes': 'a client sees its own earlier writes',
  'monotonic-reads': 'once a client has seen a write, its later reads see it too',
  'monotonic-writes': 'a client that sees a transaction also sees the earlier writes of its session',
  'writes-follow-reads': 'a client that sees a transaction also sees the writes that its session had read',
};
