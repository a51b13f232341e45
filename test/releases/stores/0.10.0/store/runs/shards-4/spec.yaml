# formatVersion: 1
system: ./shards.mjs
bugs: []
systemParameters:
  bug: no-migration
workload: set
workloadParameters:
  reads: 0.1
  latencies: false
nemeses:
  - name: maintenance
    parameters:
      kinds:
        - upgrade
      operations: ""
      version: ""
      interval: 300ms
      duration: 200ms
      spread: 1
nodes: 3
concurrency: 2
rate: 10
timeLimit: 3s
recovery: "0"
settle: "0"
timeout: 5s
seed: 4
model:
  network: fair-loss
  nodes: crash-recovery
  timing: asynchronous
beyondModel: false
failFast: false
world: sim
semantics: 12
upgradeFrom: previous
