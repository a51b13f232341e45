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
timeLimit: 12.718s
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
script:
  steady: true
  operations:
    - at: 0.138465189s
      thread: 8
      f: add
      value: 1
      node: router1
  faults:
    - at: 1.561501372s
      kind: maintenance/procedure
      node: shard2-1
      operation: move
    - at: 3.718086852s
      kind: maintenance/procedure
      node: shard2-1
      operation: move
    - at: 6.953878916s
      kind: maintenance/procedure
      node: shard2-1
      operation: move
    - at: 8.493304423s
      kind: maintenance/procedure
      node: shard1-1
      operation: move
    - at: 11.717710701s
      kind: maintenance/procedure
      node: shard1-1
      operation: move
world: virtual
semantics: 11
