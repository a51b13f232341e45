# formatVersion: 1
system: ./gossip.mjs
bugs: []
systemParameters:
  repair: false
workload: counter
workloadParameters:
  reads: 0.5
  decrements: 0
  max-amount: 5
nemeses:
  - name: kill
    parameters:
      targets:
        - one
        - leader
        - minority
        - majority
        - all
      interval: 300ms
      duration: 1s
      spread: 1
      restart: true
nodes: 3
concurrency: 3
rate: 30
timeLimit: 2s
recovery: 1s
settle: 1s
timeout: 5s
seed: 6
model:
  network: fair-loss
  nodes: crash-recovery
  timing: asynchronous
beyondModel: false
failFast: false
world: sim
semantics: 12
