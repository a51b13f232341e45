# formatVersion: 1
# An acknowledged update must reach every replica. Process 0's add(14) at n1 (446.753 ms to 448.702
# ms) was acknowledged, but the element is missing from the final read on n2: see process 1's read() =
# [1,2,3,4, ... 89,90,91,92] (55 elements) at n2 (124.351 s to 124.354 s).
anomalies:
  - missing
  - unconverged
system: ./gossip.mjs
bugs: []
systemParameters:
  repair: false
workload: set
workloadParameters:
  reads: 0.1
  latencies: false
nemeses:
  - { name: membership, parameters: { kinds: [ replace ], targets: [ one, leader, minority ], removed: [ stopped ], overlap: false, interval: 300ms, duration: 1s, spread: 1 } }
nodes: 3
concurrency: 3
rate: 30
timeLimit: 2s
recovery: 1s
settle: 1s
timeout: 5s
seed: 5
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
  cost: 1.7s
  recipe: {}
  served: 47
  faults:
    - { at: 0.440288685s, kind: members/leave, node: n2 }
    - { at: 1.306084696s, kind: members/join, node: n2 }
    - { at: 1.561418216s, kind: members/leave, node: n1 }
