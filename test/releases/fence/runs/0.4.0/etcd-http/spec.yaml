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
nodes: 1
concurrency: 1
rate: 10
timeLimit: 300ms
recovery: "0"
settle: 4.5s
timeout: 5s
seed: 1
model:
  network: fair-loss
  nodes: crash-recovery
  timing: asynchronous
beyondModel: false
failFast: false
world: virtual
semantics: 2
