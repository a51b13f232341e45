/** The safety properties that a system may guarantee, each with a short definition. Workloads choose their checkers by them. */
export const GUARANTEES = {
  linearizable: 'every operation takes effect at one instant between its invocation and its completion',
  'strict-serializable':
    'every transaction takes effect at one instant between its invocation and its completion',
  serializable: 'transactions take effect one by one, in some order',
  'repeatable-read': 'as serializable, except for phantoms: rows that a condition would match',
  'snapshot-isolation':
    'a transaction reads the state of one instant, and commits only if no concurrent transaction wrote the same keys',
  'read-committed': 'a transaction never reads uncommitted or intermediate writes of other transactions',
  regular: 'a read returns the last write that was complete when it began, or one that overlaps it',
  causal: 'a client that sees a write also sees every write that causally precedes it',
  eventual: 'once updates and faults have ended, all replicas converge and hold every acknowledged update',
  'strong-eventual':
    'replicas that have received the same updates have the same state, and each update reaches every replica',
  'strong-list':
    'no element of a text is lost, and all elements, deleted ones too, have one order that every replica shows',
  'weak-list':
    'no element of a text is lost, and elements that are visible together have the same order on every replica',
  'atomic-commitment':
    'a transaction takes effect at all its nodes or at none, and only if each has voted yes',
  consensus: 'all nodes decide the same value, once, and it is one that was proposed',
  'mutual-exclusion': 'a lock is held by one client at a time',
  fencing: 'a client that has lost a lock can no longer change what it protects',
  'byzantine-agreement':
    'all correct nodes decide the same value, which is the order of the commander if the commander is correct',
  'coordinated-attack': 'all generals attack, or none does',
  'clock-bound':
    'a clock is as close to true time as it claims, steps back only for large corrections, and measures elapsed time correctly',
  'clock-condition': 'if event a happens before event b, then a has the smaller timestamp',
  'strong-clock-condition': 'event a has a smaller timestamp than event b if and only if a happens before b',
  'best-effort-broadcast':
    'every live node delivers what a live node broadcasts, exactly once, and nothing else',
  'reliable-broadcast':
    'if one live node delivers a message, every live node does, even if the sender crashes',
  'fifo-broadcast': "reliable, and every node delivers each sender's messages in the sender's order",
  'causal-broadcast':
    'FIFO, and every node delivers a message after all messages that its sender had delivered',
  'total-order-broadcast': 'reliable, and all nodes deliver in the same order',
  'fifo-total-order-broadcast': "total order, and each sender's messages keep the sender's order in it",
} as const satisfies Readonly<Record<string, string>>;

/** The name of a safety property that a system guarantees, such as `linearizable`. */
export type Guarantee = keyof typeof GUARANTEES;
