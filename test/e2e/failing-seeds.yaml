# For each seeded bug, a seed that finds it with the default settings.
abd:
  acks-counted-twice: 2
  no-write-back: 5
  timestamp-without-client: 1
abd-cas:
  acknowledged-before-stored: 5
  cas-without-consensus: 1
  no-write-back: 1
best-effort-broadcast:
  no-dedupe: 1
  no-retry: 1
byzantine-generals:
  n-is-3f: 1
  one-round-too-few: 1
byzantine-generals-signed:
  one-round-too-few: 1
  unsigned-relay-believed: 1
cap-ap:
  waits-for-majority: 1
cap-cp:
  goes-on-alone: 1
causal-broadcast:
  deliveries-left-out: 1
  strict-comparison: 1
causal-kv:
  moves-without-vector: 1
  read-dependencies-dropped: 3
collab-text:
  insert-ties: 1
  no-dedupe: 1
eventual-kv:
  merge-not-commutative: 1
  no-anti-entropy: 1
  wall-clock: 1
fault-tolerant-2pc:
  aborts-after-yes: 1
  votes-without-order: 1
  waits-for-the-dead: 1
fifo-broadcast:
  no-hold-back: 1
  sequence-reset: 1
fifo-total-order-broadcast:
  delivers-on-receipt: 1
  no-hold-back: 1
g-counter:
  merge-adds: 1
  one-sum: 1
g-set:
  larger-wins: 1
gossip-broadcast:
  no-anti-entropy: 1
  no-dedupe: 1
  no-relay: 1
idempotent-rpc:
  dedupe-by-value: 1
  dedupe-lost-at-crash: 1
  no-dedupe: 1
  no-retry: 1
lamport-clock:
  missing-max: 1
  no-increment-on-receive: 1
lamport-total-order-broadcast:
  does-not-wait: 1
  ties-not-broken: 1
lock-service:
  lease-by-wall-clock: 1
  no-fencing: 1
  release-without-token: 1
lww-map:
  merge-not-commutative: 3
  no-anti-entropy: 2
  wall-clock: 1
lww-register:
  clock-not-merged: 1
  ties-unbroken: 1
multi-paxos:
  commits-other-ballot: 1
  gap-filled-with-new-value: 1
  lease-by-wall-clock: 1
ntp-clock:
  asymmetry-ignored: 1
  elapsed-by-wall-clock: 1
  steps-small-offsets: 1
op-map:
  fifo-only: 1
  no-retry: 1
  replaces-all: 1
or-set:
  remove-wins: 1
  tags-not-unique: 1
  tombstones-collected: 1
paxos:
  accepts-lower-ballot: 1
  asks-once: 1
  keeps-own-value: 1
  majority-of-half: 1
  promise-not-persisted: 1
pn-counter:
  decrements-in-place: 1
primary-backup:
  acks-before-apply: 1
  answers-before-backups: 1
  promoted-behind: 1
quorum-register:
  no-tombstone: 1
  sloppy-quorum: 1
  small-quorums: 1
  wall-clock: 1
raft:
  apply-before-commit: 1
  commit-earlier-term: 3
  log-not-fsynced: 2
  never-resends: 1
  no-up-to-date-check: 1
  snapshot-drops-dedupe: 1
  stale-leader-read: 1
  truncate-committed: 1
  two-membership-changes: 2
  vote-not-persisted: 1
reliable-broadcast:
  no-dedupe: 1
  no-relay: 3
  no-retry: 1
rga:
  ids-not-unique: 1
  siblings-unordered: 1
  tombstones-collected: 1
spanner:
  epsilon-understated: 1
  ignores-safe-time: 1
  locks-not-restored: 1
  no-commit-wait: 1
state-machine-replication:
  applies-own-first: 1
  local-read: 1
  nondeterministic-apply: 1
total-order-broadcast:
  delivers-on-receipt: 1
two-phase-commit:
  aborts-after-yes: 1
  coordinator-forgets-decision: 1
  participant-forgets-yes: 1
vector-clock:
  merge-overwrites: 1
  own-entry-not-incremented: 1
