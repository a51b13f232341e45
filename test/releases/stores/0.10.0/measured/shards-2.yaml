# formatVersion: 1
# An acknowledged write must not be lost. Process 0's add(1) at router1 (219.107 ms to 224.058 ms) was
# acknowledged, but process 0's read() = [] at router1 (3.322 s to 3.327 s), which began after that,
# does not contain 1, and neither does any later read.
anomalies:
  - lost
system: ./shards.mjs
bugs: []
systemParameters:
  bug: no-sync
workload: set
workloadParameters:
  reads: 0.1
  latencies: false
nemeses:
  - { name: disk, parameters: { kinds: [ lose-unsynced ], targets: [ one, leader, minority, majority, all ], interval: 300ms, duration: 200ms, spread: 1, eio: 0.2, slow: 100ms, overlap: 0.5, files: "", hosts: shard } }
nodes: 3
concurrency: 2
rate: 10
timeLimit: 3s
recovery: "0"
settle: "0"
timeout: 5s
seed: 2
model:
  network: fair-loss
  nodes: crash-recovery
  timing: asynchronous
beyondModel: false
failFast: false
world: sim
semantics: 12
script:
  steady: true
  operations:
    - { at: 0.219107376s, thread: 0, f: add, value: 1, node: router1 }
  faults:
    - { at: 0.508275326s, kind: disk/lose-unsynced, node: shard2-1, fate: lost }
    - { at: 0.740096292s, kind: process/start, node: shard2-1 }
    - { at: 0.915066631s, kind: disk/lose-unsynced, node: shard1-1, fate: subset }
    - { at: 1.039669475s, kind: process/start, node: shard1-1 }
    - { at: 1.461297896s, kind: disk/lose-unsynced, node: shard1-1, fate: lost }
recorded:
  failed: 11
  runs: 11
  cost: 1.6s
  recipe: {}
  script:
    failed: 8
    runs: 8
    cost: 1.2s
  served: 20
  source: sha256:984de982eafa
