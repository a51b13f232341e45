# formatVersion: 1
system: nats
bugs: []
systemParameters:
  judged-as: linearizable
  reads: confirmed
  settings: jetstream.key=
workload: compare
workloadParameters:
  interval: 50
  commands: ""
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
      interval: 4.899s
      duration: "0"
      spread: 1
  - name: pause
    parameters:
      targets:
        - leader
        - one
        - minority
      interval: 29.466s
      duration: 11.658s
      spread: 1
  - name: disk
    parameters:
      kinds:
        - lose-unsynced
        - torn-write
      targets:
        - leader
        - majority
        - all
      interval: 48.196s
      duration: 3.201s
      spread: 1
      eio: 0.153
      slow: 1101.961us
      overlap: 0.5
      files: ""
  - name: partition
    parameters:
      kinds:
        - halves
        - random-halves
        - one
        - flapping
      interval: 41.259s
      duration: 14.07s
      spread: 1
      mode: reset
      flap: 5.785s
  - name: kill
    parameters:
      targets:
        - one
        - minority
        - majority
        - all
      interval: 28.826s
      duration: 821ms
      spread: 1
      restart: true
  - name: disk
    parameters:
      kinds:
        - eio
        - enospc
      targets:
        - leader
      interval: 48.836s
      duration: 6.547s
      spread: 1
      eio: 1
      slow: 4199.368us
      overlap: 0.5
      files: ""
  - name: maintenance
    parameters:
      kinds:
        - operation
      operations: step-down
      version: ""
      interval: 1.98s
      duration: 2s
      spread: 1
nodes: 4
concurrency: 12
rate: 12
timeLimit: 40s
recovery: "0"
settle: 30s
timeout: 3s
failover: 6.6s
seed: 8300017
model:
  network: fair-loss
  nodes: crash-recovery
  timing: asynchronous
beyondModel: false
failFast: false
world: virtual
semantics: 13
schedule: stalls
syncAtStart: true
# Found by: npm run bench -- clusters coverage-nats
