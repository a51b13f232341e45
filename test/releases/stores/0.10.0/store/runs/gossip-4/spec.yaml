# formatVersion: 1
system: ./gossip.mjs
bugs: []
systemParameters:
  repair: false
workload: register
workloadParameters:
  keys: 12
  reads: 2
  writes: 1
  cas: 1
  deletes: 0.25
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
      duration: 1s
      spread: 1
      mode: drop
      flap: 300ms
nodes: 3
concurrency: 3
rate: 30
timeLimit: 2s
recovery: 1s
settle: 1s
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
