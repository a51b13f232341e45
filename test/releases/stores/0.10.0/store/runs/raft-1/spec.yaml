# formatVersion: 1
system: raft
bugs: []
systemParameters:
  election-timeout: 150ms
  heartbeat: 50ms
  step-down-after: 3s
  remove-after: 2s
  snapshot-every: 100
  try-timeout: 500ms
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
        - one
        - leader
        - minority
      removed:
        - stopped
      overlap: false
      interval: 300ms
      duration: 1s
      spread: 1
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
