# formatVersion: 1
system: eventual-kv
bugs: []
systemParameters:
  fanout: 2
  anti-entropy: 200ms
  roam: 0.1
workload: register
workloadParameters:
  keys: 3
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
nodes: 5
concurrency: 3
rate: 30
timeLimit: 2s
recovery: 4s
settle: 6s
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
