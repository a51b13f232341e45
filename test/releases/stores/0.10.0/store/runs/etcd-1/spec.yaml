# formatVersion: 1
system: etcd
bugs: []
systemParameters:
  reads: linearizable
  lease: 3s
workload: register
workloadParameters:
  keys: 3
  reads: 2
  writes: 1
  cas: 1
  deletes: 0.25
nemeses: []
nodes: 3
concurrency: 4
rate: 10
timeLimit: 2s
recovery: "0"
settle: 200ms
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
