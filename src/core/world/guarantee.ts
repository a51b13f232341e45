/** The safety properties that a system may guarantee, each with a short definition. `workloads/guarantees/table.ts` maps them to checkers. */
export const GUARANTEES = {
  linearizable: 'every operation takes effect at one instant between its invocation and its completion',
  'strict-serializable':
    'every transaction takes effect at one instant between its invocation and its completion',
  serializable: 'transactions take effect as if they ran one at a time, in some order',
  'repeatable-read':
    'like serializable, but allows phantoms: the set of rows that match a predicate may change',
  'snapshot-isolation':
    'a transaction reads from one snapshot, and commits only if no concurrent transaction wrote the same keys',
  'read-committed': 'a transaction never reads uncommitted or intermediate writes of other transactions',
  'linearizable-elements':
    'each element of a set is linearizable on its own, but a read may scan the elements at different instants',
  sequential:
    "all operations take effect in one order that keeps each client's own order, but reads may be stale",
  regular: 'a read returns the last write that completed before the read began, or a concurrent write',
  causal:
    'a client that sees a write also sees every write that causally precedes it, and all clients agree on one order of the writes',
  'read-your-writes': 'a client sees its own earlier writes',
  'monotonic-reads': 'once a client has seen a write, its later reads see it too',
  'monotonic-writes': 'a client that sees a write also sees the earlier writes of its writer',
  'writes-follow-reads': 'a client that sees a write also sees the writes that its writer had read',
  'sessions-across-nodes':
    'the declared session guarantees, or causal or sequential consistency, also hold for a client that changes nodes',
  eventual: 'once updates and faults have ended, all replicas converge and hold every acknowledged update',
  'strong-eventual':
    'replicas that have received the same updates have the same state, and each update reaches every replica',
  'strong-list':
    'no element of a text is lost, and all replicas agree on one order of all elements, including deleted ones',
  'weak-list':
    'no element of a text is lost, and elements that are visible together have the same order on every replica',
  'atomic-commitment':
    'a transaction commits on all its nodes or on none, and only if every node has voted yes',
  consensus: 'each node decides at most once, all nodes decide the same value, and that value was proposed',
  'mutual-exclusion': 'a lock is held by one client at a time',
  fencing: 'a client that has lost a lock can no longer change the protected resource',
  'byzantine-agreement':
    "all correct nodes decide the same value, which is the commander's order if the commander is correct",
  'coordinated-attack': 'all generals attack, or none does',
  'clock-bound':
    'a clock stays within its reported error bound, steps back only for large corrections, and measures elapsed time correctly',
  'clock-condition': 'if event a happens before event b, then a has the smaller timestamp',
  'strong-clock-condition': 'event a has a smaller timestamp than event b if and only if a happens before b',
  'best-effort-broadcast':
    'every live node delivers each message from a live sender exactly once, and delivers only messages that were broadcast',
  'reliable-broadcast':
    'if one live node delivers a message, every live node does, even if the sender crashes',
  'fifo-broadcast':
    "reliable broadcast in which every node delivers each sender's messages in the sender's order",
  'causal-broadcast':
    'FIFO broadcast in which every node delivers a message after all messages that its sender had delivered',
  'total-order-broadcast': 'reliable broadcast in which all nodes deliver messages in the same order',
  'fifo-total-order-broadcast': "total-order broadcast that also preserves each sender's order",
} as const satisfies Readonly<Record<string, string>>;

/** The name of a safety property that a system guarantees, such as `linearizable`. */
export type Guarantee = keyof typeof GUARANTEES;
