# formatVersion: 1
system: ./primary.mjs
bugs: []
systemParameters:
  bug: none
  driver: true
workload: set
workloadParameters:
  reads: 0.1
  latencies: false
nemeses: []
nodes: 1
concurrency: 3
rate: 10
timeLimit: 2s
recovery: "0"
settle: 1s
timeout: 5s
seed: 6
model:
  network: fair-loss
  nodes: crash-recovery
  timing: asynchronous
beyondModel: false
failFast: false
world: virtual
semantics: 12
