# formatVersion: 1
system: ./primary.mjs
bugs: []
systemParameters:
  bug: none
  driver: false
workload: set
workloadParameters:
  reads: 0.1
  latencies: false
nemeses:
  - name: membership
    parameters:
      kinds:
        - replace
      targets:
        - one
        - leader
        - minority
      removed:
        - stopped
      overlap: false
      interval: 500ms
      duration: 300ms
      spread: 1
nodes: 3
concurrency: 3
rate: 10
timeLimit: 2s
recovery: "0"
settle: 1s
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
