# formatVersion: 1
system: ./busy-start.mjs
bugs: []
systemParameters: {}
workload: register
workloadParameters:
  keys: 3
  reads: 2
  writes: 1
  cas: 1
  deletes: 0.25
nemeses:
  - name: kill
    parameters:
      targets:
        - one
        - leader
        - minority
        - majority
        - all
      interval: 200ms
      duration: 100ms
      spread: 1
      restart: true
nodes: 1
concurrency: 1
rate: 10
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
semantics: 10
