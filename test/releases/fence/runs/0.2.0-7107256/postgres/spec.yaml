# formatVersion: 1
system: postgres
bugs: []
systemParameters:
  isolation: serializable
  judged-as: serializable
  replication: none
workload: append
workloadParameters:
  keys: 3
  max-writes: 32
  max-length: 4
  reads: 0.5
nemeses:
  - name: kill
    parameters:
      targets:
        - one
        - leader
        - minority
        - majority
        - all
      interval: 400ms
      duration: 200ms
      spread: 1
      restart: true
nodes: 1
concurrency: 3
rate: 20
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
