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
concurrency: 3
rate: 50
timeLimit: 1s
recovery: 4s
settle: 1s
timeout: 5s
seed: 17
model:
  network: fair-loss
  nodes: crash-recovery
  timing: asynchronous
beyondModel: false
failFast: false
world: sim
semantics: 5
