# formatVersion: 1
system: ./primary.mjs
bugs: []
systemParameters:
  bug: read-only
  driver: false
workload: set
workloadParameters:
  reads: 0.1
  latencies: false
nemeses:
  - name: kill
    parameters:
      targets:
        - one
        - leader
        - minority
        - majority
        - all
      interval: 500ms
      duration: 300ms
      spread: 1
      restart: true
      hosts: n1
  - name: clock
    parameters:
      kinds:
        - bump
      targets:
        - one
        - leader
        - minority
        - majority
        - all
      interval: 500ms
      duration: 300ms
      spread: 1
      bump: 10ms
      strobe: 1s
      drift: 50000
nodes: 3
concurrency: 3
rate: 10
timeLimit: 2s
recovery: "0"
settle: 1s
timeout: 5s
seed: 4
model:
  network: fair-loss
  nodes: crash-recovery
  timing: asynchronous
beyondModel: false
failFast: false
world: sim
semantics: 12
