# formatVersion: 1
system: etcd
bugs: []
systemParameters:
  reads: linearizable
  lease: 3s
workload: watch
workloadParameters:
  keys: 4
  deletes: 0.3
  reads: 0.2
  watches: 4
  progress: 0.2
  slow: 0.2
  padding: 0
nemeses: []
nodes: 1
concurrency: 3
rate: 40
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
world: virtual
semantics: 5
