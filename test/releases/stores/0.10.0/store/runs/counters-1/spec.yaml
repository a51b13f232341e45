# formatVersion: 1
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
