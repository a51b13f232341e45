# formatVersion: 1
system: nats
bugs: []
systemParameters:
  judged-as: linearizable
  reads: confirmed
  padding: 200000
  settings: jetstream.key=
workload: queue
workloadParameters:
  enqueues: 0.4
nemeses:
  - name: churn
    parameters:
      kinds:
        - pause
        - isolate
        - kill
      early: 0
      slow:
        - none
      interval: 2.022s
      duration: "0"
      spread: 1
  - name: maintenance
    parameters:
      kinds:
        - operation
      operations: step-down
      version: ""
      interval: 750ms
      duration: 2s
      spread: 1
  - name: maintenance
    parameters:
      kinds:
        - operation
      operations: update-stream
      version: ""
      interval: 441ms
      duration: 2s
      spread: 1
  - name: disk
    parameters:
      kinds:
        - lose-unsynced
        - torn-write
      targets:
        - minority
      interval: 36.26s
      duration: 6.179s
      spread: 1
      eio: 0.745
      slow: 46450.88us
      overlap: 0.5
      files: ""
  - name: maintenance
    parameters:
      kinds:
        - traffic
      operations: requests
      version: ""
      interval: 22.5s
      duration: 2s
      spread: 1
  - name: disk
    parameters:
      kinds:
        - eio
        - enospc
      targets:
        - leader
      interval: 39.527s
      duration: 7.093s
      spread: 1
      eio: 1
      share: 0.5
      slow: 1006.962us
      overlap: 0.5
      files: ""
  - name: kill
    parameters:
      targets:
        - minority
        - majority
        - all
      interval: 22.799s
      duration: 5.445s
      spread: 1
      restart: true
nodes: 5
concurrency: 10
rate: 54
timeLimit: 13.5s
recovery: "0"
settle: 30s
timeout: 3s
failover: 6.6s
seed: 8300013
model:
  network: fair-loss
  nodes: crash-recovery
  timing: asynchronous
beyondModel: false
failFast: false
world: virtual
semantics: 13
# Found by: npm run bench -- clusters coverage-nats
