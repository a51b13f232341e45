# formatVersion: 1
# An acknowledged write must not be lost. Process 1's add(1) at router1 (204.561 ms to 209.124 ms) was
# acknowledged, but process 4's read() = [22,24,23] at router1 (3.207 s to 3.213 s), which began after
# that, does not contain 1, and neither does any later read.
anomalies:
  - lost
system: ./shards.mjs
bugs: []
systemParameters:
  bug: no-restore
workload: set
workloadParameters:
  reads: 0.1
  latencies: false
nemeses:
  - { name: maintenance, parameters: { kinds: [ procedure ], operations: "", procedures: move, version: "", interval: 300ms, duration: 200ms, spread: 1 } }
nodes: 3
concurrency: 2
rate: 10
timeLimit: 3s
recovery: "0"
settle: "0"
timeout: 5s
seed: 6
model:
  network: fair-loss
  nodes: crash-recovery
  timing: asynchronous
beyondModel: false
failFast: false
world: sim
semantics: 12
recorded:
  faults:
    - { at: 0.496493953s, kind: maintenance/procedure, node: shard2-1, operation: move }
    - { at: 0.906646208s, kind: maintenance/procedure, node: shard2-1, operation: move }
    - { at: 1.347153513s, kind: maintenance/procedure, node: shard1-1, operation: move }
    - { at: 1.745279186s, kind: maintenance/procedure, node: shard1-1, operation: move }
    - { at: 2.162528294s, kind: maintenance/procedure, node: shard2-1, operation: move }
    - { at: 2.550998557s, kind: maintenance/procedure, node: shard1-1, operation: move }
    - { at: 2.840579883s, kind: maintenance/procedure, node: shard2-1, operation: move }
