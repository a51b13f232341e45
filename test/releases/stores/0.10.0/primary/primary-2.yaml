# formatVersion: 1
# n1 and n3 disagree on "primary of term" 1: n1 reported 10.0.0.1 at 97.744 ms, and n3 reported
# 10.0.0.3 at 845.8 ms.
anomalies:
  - disagreement
system: ./primary.mjs
bugs: []
systemParameters:
  bug: usurper
  driver: false
workload: set
workloadParameters:
  reads: 0.1
  latencies: false
nemeses:
  - { name: membership, parameters: { kinds: [ replace ], targets: [ one, leader, minority ], removed: [ stopped ], overlap: false, interval: 500ms, duration: 300ms, spread: 1 } }
nodes: 3
concurrency: 3
rate: 10
timeLimit: 2s
recovery: "0"
settle: 1s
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
recorded:
  failed: 2
  runs: 2
  cost: 4.5s
  recipe: {}
  served: 15
  faults:
    - { at: 0.448026973s, kind: members/leave, node: n3 }
    - { at: 0.804830761s, kind: members/join, node: n3 }
    - { at: 1.136675106s, kind: members/leave, node: n3 }
    - { at: 1.581242817s, kind: members/join, node: n3 }
