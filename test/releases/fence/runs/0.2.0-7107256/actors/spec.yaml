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
  - name: disk
    parameters:
      kinds:
        - lose-unsynced
        - torn-write
        - eio
        - enospc
        - slow
      targets:
        - one
        - leader
        - minority
        - majority
        - all
      interval: 200ms
      duration: 2s
      spread: 1
      eio: 0.2
      slow: 100ms
nodes: 3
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
world: sim
