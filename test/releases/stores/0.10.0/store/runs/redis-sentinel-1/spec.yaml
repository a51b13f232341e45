# formatVersion: 1
system: redis-sentinel
bugs: []
systemParameters:
  wait: 0
  standalone: false
workload: compare
workloadParameters:
  interval: 50
  commands: .
nemeses: []
nodes: 3
concurrency: 1
rate: 100
timeLimit: 600ms
recovery: "0"
settle: 20s
timeout: 5s
seed: 1
model:
  network: fair-loss
  nodes: crash-recovery
  timing: asynchronous
beyondModel: false
failFast: false
world: virtual
semantics: 12
