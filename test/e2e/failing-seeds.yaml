# For each seeded bug, a seed that finds it with the default settings, and a shorter time limit if that finds it too.
abd:
  acks-counted-twice: { seed: 2 }
  no-write-back: { seed: 5 }
  timestamp-without-client: { seed: 1 }
abd-cas:
  acknowledged-before-stored: { seed: 5 }
  cas-without-consensus: { seed: 1, timeLimit: 2s }
  no-write-back: { seed: 1 }
best-effort-broadcast:
  no-dedupe: { seed: 1, timeLimit: 2s }
  no-retry: { seed: 1, timeLimit: 2s }
byzantine-generals:
  n-is-3f: { seed: 1, timeLimit: 5s }
  one-round-too-few: { seed: 1, timeLimit: 5s }
byzantine-generals-signed:
  one-round-too-few: { seed: 1, timeLimit: 5s }
  unsigned-relay-believed: { seed: 1 }
cap-ap:
  waits-for-majority: { seed: 1, timeLimit: 5s }
cap-cp:
  goes-on-alone: { seed: 1 }
causal-broadcast:
  deliveries-left-out: { seed: 1, timeLimit: 2s }
  strict-comparison: { seed: 1, timeLimit: 2s }
causal-kv:
  moves-without-vector: { seed: 1, timeLimit: 5s }
  read-dependencies-dropped: { seed: 3 }
collab-text:
  insert-ties: { seed: 1, timeLimit: 2s }
  no-dedupe: { seed: 1, timeLimit: 2s }
eventual-kv:
  merge-not-commutative: { seed: 1, timeLimit: 2s }
  no-anti-entropy: { seed: 1, timeLimit: 2s }
  wall-clock: { seed: 1 }
fault-tolerant-2pc:
  aborts-after-yes: { seed: 1, timeLimit: 5s }
  votes-without-order: { seed: 1, timeLimit: 2s }
  waits-for-the-dead: { seed: 1, timeLimit: 5s }
fifo-broadcast:
  no-hold-back: { seed: 1, timeLimit: 2s }
  sequence-reset: { seed: 1, timeLimit: 5s }
fifo-total-order-broadcast:
  delivers-on-receipt: { seed: 1, timeLimit: 5s }
  no-hold-back: { seed: 1 }
g-counter:
  merge-adds: { seed: 1, timeLimit: 2s }
  one-sum: { seed: 1, timeLimit: 2s }
g-set:
  larger-wins: { seed: 1, timeLimit: 2s }
gossip-broadcast:
  no-anti-entropy: { seed: 1, timeLimit: 2s }
  no-dedupe: { seed: 1, timeLimit: 2s }
  no-relay: { seed: 1, timeLimit: 5s }
idempotent-rpc:
  dedupe-by-value: { seed: 1, timeLimit: 2s }
  dedupe-lost-at-crash: { seed: 1, timeLimit: 2s }
  no-dedupe: { seed: 1, timeLimit: 2s }
  no-retry: { seed: 1, timeLimit: 2s }
lamport-clock:
  missing-max: { seed: 1, timeLimit: 2s }
  no-increment-on-receive: { seed: 1, timeLimit: 2s }
lamport-total-order-broadcast:
  does-not-wait: { seed: 1, timeLimit: 2s }
  ties-not-broken: { seed: 1, timeLimit: 2s }
lock-service:
  lease-by-wall-clock: { seed: 1 }
  no-fencing: { seed: 1 }
  release-without-token: { seed: 1, timeLimit: 2s }
lww-map:
  merge-not-commutative: { seed: 3, timeLimit: 2s }
  no-anti-entropy: { seed: 2, timeLimit: 5s }
  wall-clock: { seed: 1 }
lww-register:
  clock-not-merged: { seed: 1, timeLimit: 2s }
  ties-unbroken: { seed: 1, timeLimit: 2s }
multi-paxos:
  commits-other-ballot: { seed: 1 }
  gap-filled-with-new-value: { seed: 1 }
  lease-by-wall-clock: { seed: 1 }
ntp-clock:
  asymmetry-ignored: { seed: 1, timeLimit: 5s }
  elapsed-by-wall-clock: { seed: 1, timeLimit: 2s }
  steps-small-offsets: { seed: 1, timeLimit: 2s }
op-map:
  fifo-only: { seed: 1, timeLimit: 5s }
  no-retry: { seed: 1, timeLimit: 5s }
  replaces-all: { seed: 1, timeLimit: 5s }
or-set:
  remove-wins: { seed: 1, timeLimit: 2s }
  tags-not-unique: { seed: 1, timeLimit: 5s }
  tombstones-collected: { seed: 1, timeLimit: 2s }
paxos:
  accepts-lower-ballot: { seed: 1, timeLimit: 2s }
  asks-once: { seed: 1, timeLimit: 2s }
  keeps-own-value: { seed: 1, timeLimit: 2s }
  majority-of-half: { seed: 1, timeLimit: 2s }
  promise-not-persisted: { seed: 1 }
pn-counter:
  decrements-in-place: { seed: 1, timeLimit: 2s }
primary-backup:
  acks-before-apply: { seed: 1 }
  answers-before-backups: { seed: 1, timeLimit: 5s }
  promoted-behind: { seed: 1 }
quorum-register:
  no-tombstone: { seed: 1, timeLimit: 5s }
  sloppy-quorum: { seed: 1, timeLimit: 5s }
  small-quorums: { seed: 1 }
  wall-clock: { seed: 1 }
raft:
  apply-before-commit: { seed: 1 }
  commit-earlier-term: { seed: 3 }
  log-not-fsynced: { seed: 2 }
  never-resends: { seed: 1, timeLimit: 2s }
  no-up-to-date-check: { seed: 1 }
  snapshot-drops-dedupe: { seed: 1 }
  stale-leader-read: { seed: 1 }
  truncate-committed: { seed: 1, timeLimit: 5s }
  two-membership-changes: { seed: 2, timeLimit: 5s }
  vote-not-persisted: { seed: 1 }
reliable-broadcast:
  no-dedupe: { seed: 1, timeLimit: 2s }
  no-relay: { seed: 3, timeLimit: 2s }
  no-retry: { seed: 1, timeLimit: 5s }
rga:
  ids-not-unique: { seed: 1, timeLimit: 2s }
  siblings-unordered: { seed: 1, timeLimit: 5s }
  tombstones-collected: { seed: 1, timeLimit: 5s }
spanner:
  epsilon-understated: { seed: 1, timeLimit: 2s }
  ignores-safe-time: { seed: 1, timeLimit: 2s }
  locks-not-restored: { seed: 1 }
  no-commit-wait: { seed: 1, timeLimit: 2s }
state-machine-replication:
  applies-own-first: { seed: 1, timeLimit: 2s }
  local-read: { seed: 1, timeLimit: 2s }
  nondeterministic-apply: { seed: 1, timeLimit: 2s }
total-order-broadcast:
  delivers-on-receipt: { seed: 1, timeLimit: 5s }
two-phase-commit:
  aborts-after-yes: { seed: 1, timeLimit: 2s }
  coordinator-forgets-decision: { seed: 1, timeLimit: 5s }
  participant-forgets-yes: { seed: 1, timeLimit: 2s }
vector-clock:
  merge-overwrites: { seed: 1, timeLimit: 2s }
  own-entry-not-incremented: { seed: 1, timeLimit: 2s }
