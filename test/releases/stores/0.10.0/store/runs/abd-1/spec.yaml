# formatVersion: 1
system: abd
bugs: []
systemParameters:
  resend: 100ms
workload: register
workloadParameters:
  keys: 3
  reads: 2
  writes: 1
  cas: 1
  deletes: 0.25
nemeses:
  - name: swarm
    parameters:
      faults:
        - partition
        - packet
        - clock
        - kill
        - pause
        - disk
        - byzantine
nodes: 3
concurrency: 4
rate: 20
timeLimit: 2s
recovery: "0"
settle: 200ms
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
