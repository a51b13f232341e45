# formatVersion: 1
# An acknowledged write must not be lost. Process 0's add(1) at router1 (219.107 ms to 224.058 ms) was
# acknowledged, but process 0's read() = [] at router1 (1.505 s to 1.51 s), which began after that,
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
timeLimit: 1.235s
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
semantics: 11
script:
  steady: true
  operations:
    - { at: 0.219107376s, thread: 0, f: add, value: 1, node: router1 }
  faults:
    - { at: 0.233565774s, kind: disk/lose-unsynced, node: shard2-1, fate: lost }
recorded:
  failed: 20
  runs: 20
  cost: 0.7s
  recipe:
    timeLimit: 3s
  script:
    failed: 5
    runs: 8
    cost: 0.38s
  served: 20
  source: sha256:1bb39c8f4832
