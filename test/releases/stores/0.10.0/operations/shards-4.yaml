# formatVersion: 1
# An acknowledged write must not be lost. Process 0's add(1) at router1 (143.434 ms to 149.657 ms) was
# acknowledged, but process 4's read() =
# [6,8,10,12,14,18,20,22,24,26,28,30,32,11,13,15,17,19,21,23,25,27,29,31] at router1 (3.146 s to 3.151
# s), which began after that, does not contain 1, and neither does any later read. (Versions: current
# on shard1-1, shard2-1 and router1.)
anomalies:
  - lost
system: ./shards.mjs
bugs: []
systemParameters:
  bug: no-migration
workload: set
workloadParameters:
  reads: 0.1
  latencies: false
nemeses:
  - { name: maintenance, parameters: { kinds: [ upgrade ], operations: "", version: "", interval: 300ms, duration: 200ms, spread: 1 } }
nodes: 3
concurrency: 2
rate: 10
timeLimit: 3s
recovery: "0"
settle: "0"
timeout: 5s
seed: 4
model:
  network: fair-loss
  nodes: crash-recovery
  timing: asynchronous
beyondModel: false
failFast: false
world: sim
semantics: 12
upgradeFrom: previous
recorded:
  faults:
    - { at: 0.343787816s, kind: maintenance/upgrade, node: shard1-1, version: current }
    - { at: 0.75393386s, kind: maintenance/upgrade, node: shard2-1, version: current }
    - { at: 1.394563763s, kind: maintenance/upgrade, node: router1, version: current }
    - { at: 2.115916924s, kind: maintenance/upgrade, node: router1, version: current }
    - { at: 2.813398217s, kind: maintenance/upgrade, node: shard2-1, version: current }
