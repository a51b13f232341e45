# formatVersion: 1
system: ./leaving-server.mjs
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
  - name: membership
    parameters:
      kinds:
        - replace
      targets:
        - leader
      removed:
        - stopped
      overlap: false
      interval: 200ms
      duration: 10s
      spread: 1
nodes: 3
concurrency: 1
rate: 2
timeLimit: 10s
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
world: sim
semantics: 10
