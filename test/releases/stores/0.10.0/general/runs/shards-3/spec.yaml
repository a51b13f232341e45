# formatVersion: 1
system: ./shards.mjs
bugs: []
systemParameters:
  bug: no-restore
workload: set
workloadParameters:
  reads: 0.3
  latencies: false
nemeses:
  - name: maintenance
    parameters:
      kinds:
        - procedure
      operations: ""
      procedures: move
      version: ""
      interval: 1.827s
      duration: 1s
      spread: 1
nodes: 3
concurrency: 9
rate: 10
timeLimit: 2.5s
recovery: "0"
settle: "0"
timeout: 1s
failover: 1s
seed: 3
model:
  network: fair-loss
  nodes: crash-recovery
  timing: asynchronous
beyondModel: false
failFast: false
world: virtual
semantics: 12
cores: 2
