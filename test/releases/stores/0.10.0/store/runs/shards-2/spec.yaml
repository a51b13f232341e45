# formatVersion: 1
system: ./shards.mjs
bugs: []
systemParameters:
  bug: no-sync
workload: set
workloadParameters:
  reads: 0.1
  latencies: false
nemeses:
  - name: disk
    parameters:
      kinds:
        - lose-unsynced
      targets:
        - one
        - leader
        - minority
        - majority
        - all
      interval: 300ms
      duration: 200ms
      spread: 1
      eio: 0.2
      slow: 100ms
      overlap: 0.5
      files: ""
      hosts: shard
nodes: 3
concurrency: 2
rate: 10
timeLimit: 3s
recovery: "0"
settle: "0"
timeout: 5s
seed: 2
model:
  network: fair-loss
  nodes: crash-recovery
  timing: asynchronous
beyondModel: false
failFast: false
world: sim
semantics: 12
