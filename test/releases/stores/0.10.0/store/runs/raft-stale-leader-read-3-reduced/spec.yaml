# formatVersion: 1
system: raft
bugs:
  - stale-leader-read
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
  - name: partition
    parameters:
      kinds:
        - halves
        - random-halves
        - one
        - leader
        - bridge
        - ring
        - one-way
        - flapping
      interval: 300ms
      duration: 1s
      spread: 1
      mode: drop
      flap: 300ms
nodes: 3
concurrency: 4
rate: 60
timeLimit: 2s
recovery: "0"
settle: 200ms
timeout: 5s
seed: 3
model:
  network: fair-loss
  nodes: crash-recovery
  timing: asynchronous
beyondModel: false
failFast: false
script:
  steady: true
  operations:
    - at: 0.474993748s
      thread: 0
      f: write
      value: 10
      key: x0
      node: n1
    - at: 1.038468158s
      thread: 3
      f: read
      value: null
      key: x0
      node: n1
  faults:
    - at: 0.421264904s
      kind: network/cut
      grudge:
        n1:
          - n2
          - n3
        n2:
          - n1
        n3:
          - n1
      mode: drop
world: sim
semantics: 12
