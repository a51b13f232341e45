# formatVersion: 1
system: mariadb-galera
bugs: []
systemParameters:
  isolation: repeatable-read
  sync-wait: false
  judged-as: snapshot-isolation
workload: append
workloadParameters:
  keys: 3
  max-writes: 32
  max-length: 4
  reads: 0.5
nemeses: []
nodes: 3
concurrency: 6
rate: 300
timeLimit: 300ms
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
semantics: 9
