# formatVersion: 1
system: ./stopping-server.mjs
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
  - name: maintenance
    parameters:
      kinds:
        - restart
      operations: ""
      version: ""
      interval: 200ms
      duration: 200ms
      spread: 1
  - name: kill
    parameters:
      targets:
        - one
        - leader
        - minority
        - majority
        - all
      interval: 1s
      duration: 1m
      spread: 1
      restart: true
nodes: 1
concurrency: 1
rate: 10
timeLimit: 2s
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
semantics: 9
