# formatVersion: 1
system: ./shards.mjs
bugs: []
systemParameters:
  bug: none
workload: set
workloadParameters:
  reads: 0.1
  latencies: false
nemeses:
  - name: partition
    parameters:
      kinds:
        - halves
        - random-halves
        - one
        - leader
        - bridge
        - ring
        - one-way
        - flapping
      interval: 300ms
      duration: 200ms
      spread: 1
      mode: drop
      flap: 300ms
      between: router/shard
  - name: kill
    parameters:
      targets:
        - one
        - leader
        - minority
        - majority
        - all
      interval: 300ms
      duration: 200ms
      spread: 1
      restart: true
      hosts: shard
nodes: 3
concurrency: 2
rate: 10
timeLimit: 3s
recovery: "0"
settle: "0"
timeout: 5s
seed: 1
model:
  network: fair-loss
  nodes: crash-recovery
  timing: asynchronous
beyondModel: false
failFast: false
world: sim
semantics: 12
