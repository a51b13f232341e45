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
  - name: disk
    parameters:
      kinds:
        - bit-flip
        - truncate
      targets:
        - one
        - leader
        - minority
        - majority
        - all
      interval: 2.4s
      duration: 48ms
      spread: 1
      eio: 0.514
      slow: 29969.073us
      overlap: 0.5
      files: "*.blk"
  - name: maintenance
    parameters:
      kinds:
        - restart
      operations: ""
      version: ""
      interval: 2.448s
      duration: 2s
      spread: 1
nodes: 3
concurrency: 1
rate: 25
burst: 2
timeLimit: 28s
recovery: "0"
settle: 30s
timeout: 3s
failover: 6.6s
seed: 8300027
model:
  network: fair-loss
  nodes: crash-recovery
  timing: asynchronous
beyondModel: true
failFast: false
world: virtual
semantics: 13
syncAtStart: true
# Found by: npm run bench -- clusters coverage-nats
