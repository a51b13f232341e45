# formatVersion: 1
# The system never recovered. After all faults had healed, every add failed for 128.418 s (90
# attempts); most often the error was "read-only". The last one succeeded at 541.546 ms. If the system
# is right to reject them, let your client report the error "mismatch", "insufficient", "empty",
# "held" or "full".
anomalies:
  - never-recovered
system: ./primary.mjs
bugs: []
systemParameters:
  bug: read-only
  driver: false
workload: set
workloadParameters:
  reads: 0.1
  latencies: false
nemeses:
  - { name: kill, parameters: { targets: [ one, leader, minority, majority, all ], interval: 500ms, duration: 300ms, spread: 1, restart: true, hosts: n1 } }
nodes: 3
concurrency: 3
rate: 10
timeLimit: 2s
recovery: "0"
settle: 1s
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
  runs: 2
  cost: 1.6s
  recipe: {}
  served: 4
  faults:
    - { at: 0.572460958s, kind: process/kill, node: n1 }
    - { at: 0.979774475s, kind: process/start, node: n1 }
    - { at: 1.718839554s, kind: process/kill, node: n1, on: before-response }
    - { at: 1.964672052s, kind: process/start, node: n1 }
