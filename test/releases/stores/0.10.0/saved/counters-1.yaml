# formatVersion: 1
# A clean restart must not change the contents. After a clean restart, n1 has other contents than
# before: b is 3 instead of absent.
anomalies:
  - changed-by-restart
system: ./counters.mjs
bugs: []
systemParameters: {}
workload: compare
workloadParameters:
  interval: 50
  commands: .
nemeses: []
nodes: 1
concurrency: 1
rate: 100
timeLimit: 100ms
recovery: "0"
settle: 10s
timeout: 5s
seed: 1
model:
  network: fair-loss
  nodes: crash-recovery
  timing: asynchronous
beyondModel: false
failFast: false
world: sim
semantics: 12
recorded:
  failed: 3
  runs: 4
  cost: 0.7s
  recipe: {}
  served: 10
  faults: []
