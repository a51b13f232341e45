# formatVersion: 1
system: ./delaying-queue.mjs
bugs: []
systemParameters: {}
workload: queue
workloadParameters:
  enqueues: 0.5
nemeses: []
nodes: 1
concurrency: 1
rate: 10
timeLimit: 1s
recovery: "0"
settle: 100ms
timeout: 5s
seed: 1
model:
  network: fair-loss
  nodes: crash-recovery
  timing: asynchronous
beyondModel: false
failFast: false
world: sim
semantics: 10
