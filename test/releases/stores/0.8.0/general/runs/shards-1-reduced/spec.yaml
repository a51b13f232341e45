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
      interval: 1.087s
      duration: 1s
      spread: 1
nodes: 3
concurrency: 9
rate: 2
timeLimit: 6s
recovery: "0"
settle: "0"
timeout: 1s
failover: 1s
seed: 1
model:
  network: fair-loss
  nodes: crash-recovery
  timing: asynchronous
beyondModel: false
failFast: false
script:
  steady: true
  operations:
    - at: 0.158777994s
      thread: 8
      f: add
      value: 1
      node: router1
  faults:
    - at: 1.364567512s
      kind: maintenance/procedure
      node: shard2-1
      operation: move
    - at: 3.452390253s
      kind: maintenance/procedure
      node: shard1-1
      operation: move
    - at: 4.833067318s
      kind: maintenance/procedure
      node: shard2-1
      operation: move
world: virtual
semantics: 10
schedule: stalls
syncAtStart: true
