# formatVersion: 1
# Linearizability is violated. The value 6 was overwritten by process 3's cas("x0", [6,8]) at n1
# (453.784 ms to 1.026 s), which completed before process 3's read("x0") = 6 at n1 (1.038 s to 1.039
# s) began. Yet that read still saw 6, although no client wrote 6 again.
anomalies:
  - stale-read
system: raft
bugs:
  - stale-leader-read
systemParameters:
  election-timeout: 150ms
  heartbeat: 50ms
  step-down-after: 3s
  remove-after: 2s
  snapshot-every: 100
  try-timeout: 500ms
workload: register
workloadParameters:
  keys: 3
  reads: 2
  writes: 1
  cas: 1
  deletes: 0.25
nemeses:
  - { name: partition, parameters: { kinds: [ halves, random-halves, one, leader, bridge, ring, one-way, flapping ], interval: 300ms, duration: 1s, spread: 1, mode: drop, flap: 300ms } }
nodes: 3
concurrency: 4
rate: 60
timeLimit: 2s
recovery: "0"
settle: 200ms
timeout: 5s
seed: 3
model:
  network: fair-loss
  nodes: crash-recovery
  timing: asynchronous
beyondModel: false
failFast: false
world: sim
semantics: 12
recorded:
  failed: 2
  runs: 10
  cost: 0.18s
  recipe: {}
  served: 49
  faults:
    - { at: 0.421264904s, kind: network/cut, grudge: { n1: [ n2, n3 ], n2: [ n1 ], n3: [ n1 ] }, mode: drop }
    - { at: 1.850083923s, kind: network/heal, grudge: { n1: [ n2, n3 ], n2: [ n1 ], n3: [ n1 ] } }
