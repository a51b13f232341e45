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
    - at: 0s
      thread: 3
      f: write
      value: 1
      key: x0
      node: n1
    - at: 0.007866699s
      thread: 1
      f: write
      value: 2
      key: x0
      node: n2
    - at: 0.024709289s
      thread: 0
      f: read
      value: null
      key: x0
      node: n1
    - at: 0.050885295s
      thread: 2
      f: read
      value: null
      key: x1
      node: n3
    - at: 0.256384459s
      thread: 0
      f: write
      value: 3
      key: x2
      node: n1
    - at: 0.260988988s
      thread: 0
      f: read
      value: null
      key: x1
      node: n1
    - at: 0.291755732s
      thread: 0
      f: read
      value: null
      key: x1
      node: n1
    - at: 0.309516547s
      thread: 0
      f: write
      value: 4
      key: x1
      node: n1
    - at: 0.332590732s
      thread: 3
      f: read
      value: null
      key: x1
      node: n1
    - at: 0.333698184s
      thread: 2
      f: read
      value: null
      key: x0
      node: n3
    - at: 0.362041473s
      thread: 3
      f: read
      value: null
      key: x2
      node: n1
    - at: 0.370808905s
      thread: 3
      f: cas
      value:
        - 4
        - 5
      key: x1
      node: n1
    - at: 0.386520537s
      thread: 3
      f: read
      value: null
      key: x2
      node: n1
    - at: 0.39212962s
      thread: 3
      f: read
      value: null
      key: x2
      node: n1
    - at: 0.405861074s
      thread: 2
      f: cas
      value:
        - 1
        - 6
      key: x0
      node: n3
    - at: 0.423665813s
      thread: 2
      f: write
      value: 7
      key: x2
      node: n3
    - at: 0.451074124s
      thread: 1
      f: read
      value: null
      key: x0
      node: n2
    - at: 0.453783897s
      thread: 3
      f: cas
      value:
        - 6
        - 8
      key: x0
      node: n1
    - at: 0.474291072s
      thread: 1
      f: write
      value: 9
      key: x0
      node: n2
    - at: 0.474993748s
      thread: 0
      f: write
      value: 10
      key: x0
      node: n1
    - at: 1.006484333s
      thread: 2
      f: read
      value: null
      key: x0
      node: n3
    - at: 1.038468158s
      thread: 3
      f: read
      value: null
      key: x0
      node: n1
    - at: 1.044247212s
      thread: 3
      f: read
      value: null
      key: x1
      node: n1
    - at: 1.04561946s
      thread: 0
      f: write
      value: 11
      key: x2
      node: n1
    - at: 1.068413961s
      thread: 2
      f: read
      value: null
      key: x1
      node: n3
    - at: 1.096836593s
      thread: 3
      f: read
      value: null
      key: x1
      node: n1
    - at: 1.114620992s
      thread: 3
      f: cas
      value:
        - 7
        - 12
      key: x2
      node: n1
    - at: 1.144851659s
      thread: 2
      f: cas
      value:
        - 5
        - 13
      key: x1
      node: n3
    - at: 1.151783734s
      thread: 2
      f: cas
      value:
        - 3
        - 14
      key: x2
      node: n3
    - at: 1.170793119s
      thread: 1
      f: cas
      value:
        - 7
        - 15
      key: x2
      node: n2
    - at: 1.203074125s
      thread: 2
      f: read
      value: null
      key: x2
      node: n3
    - at: 1.234778701s
      thread: 1
      f: read
      value: null
      key: x0
      node: n2
    - at: 1.257388735s
      thread: 2
      f: read
      value: null
      key: x1
      node: n3
    - at: 1.283757861s
      thread: 1
      f: write
      value: 16
      key: x1
      node: n2
    - at: 1.30770862s
      thread: 2
      f: write
      value: 17
      key: x2
      node: n3
    - at: 1.32705948s
      thread: 2
      f: cas
      value:
        - 17
        - 18
      key: x2
      node: n3
    - at: 1.358013255s
      thread: 1
      f: cas
      value:
        - 18
        - 19
      key: x2
      node: n2
    - at: 1.380390299s
      thread: 2
      f: write
      value: 20
      key: x1
      node: n3
    - at: 1.380656069s
      thread: 1
      f: read
      value: null
      key: x0
      node: n2
    - at: 1.409238338s
      thread: 1
      f: cas
      value:
        - 19
        - 21
      key: x2
      node: n2
    - at: 1.420630714s
      thread: 2
      f: cas
      value:
        - 20
        - 22
      key: x1
      node: n3
    - at: 1.437485674s
      thread: 2
      f: read
      value: null
      key: x0
      node: n3
    - at: 1.461295744s
      thread: 2
      f: read
      value: null
      key: x0
      node: n3
    - at: 1.48147147s
      thread: 1
      f: read
      value: null
      key: x1
      node: n2
    - at: 1.506067349s
      thread: 1
      f: read
      value: null
      key: x1
      node: n2
    - at: 1.538114883s
      thread: 2
      f: cas
      value:
        - 21
        - 23
      key: x2
      node: n3
    - at: 1.539192926s
      thread: 1
      f: cas
      value:
        - 9
        - 24
      key: x0
      node: n2
    - at: 1.551547433s
      thread: 1
      f: cas
      value:
        - 22
        - 25
      key: x1
      node: n2
    - at: 1.556497396s
      thread: 2
      f: read
      value: null
      key: x2
      node: n3
    - at: 1.568023163s
      thread: 2
      f: read
      value: null
      key: x0
      node: n3
    - at: 1.599124127s
      thread: 2
      f: write
      value: 26
      key: x1
      node: n3
    - at: 1.614556475s
      thread: 2
      f: read
      value: null
      key: x2
      node: n3
    - at: 1.615643946s
      thread: 1
      f: read
      value: null
      key: x0
      node: n2
    - at: 1.625198523s
      thread: 2
      f: cas
      value:
        - 23
        - 27
      key: x2
      node: n3
    - at: 1.651602546s
      thread: 1
      f: read
      value: null
      key: x1
      node: n2
    - at: 1.656751805s
      thread: 2
      f: read
      value: null
      key: x1
      node: n3
    - at: 1.686656097s
      thread: 0
      f: cas
      value:
        - 9
        - 28
      key: x0
      node: n1
    - at: 1.704569606s
      thread: 2
      f: read
      value: null
      key: x2
      node: n3
    - at: 1.709886179s
      thread: 2
      f: cas
      value:
        - 24
        - 29
      key: x0
      node: n3
    - at: 1.731954934s
      thread: 2
      f: read
      value: null
      key: x1
      node: n3
    - at: 1.750667948s
      thread: 2
      f: cas
      value:
        - 11
        - 30
      key: x2
      node: n3
    - at: 1.776811155s
      thread: 2
      f: read
      value: null
      key: x0
      node: n3
    - at: 1.796084654s
      thread: 1
      f: read
      value: null
      key: x2
      node: n2
    - at: 1.818758176s
      thread: 3
      f: read
      value: null
      key: x0
      node: n1
    - at: 1.845706097s
      thread: 1
      f: read
      value: null
      key: x1
      node: n2
    - at: 1.870624382s
      thread: 3
      f: read
      value: null
      key: x2
      node: n1
    - at: 1.873536246s
      thread: 1
      f: cas
      value:
        - 26
        - 31
      key: x1
      node: n2
    - at: 1.891899157s
      thread: 2
      f: write
      value: 32
      key: x2
      node: n3
    - at: 1.903379297s
      thread: 3
      f: read
      value: null
      key: x1
      node: n1
    - at: 1.934459683s
      thread: 3
      f: read
      value: null
      key: x2
      node: n1
    - at: 1.935831399s
      thread: 2
      f: read
      value: null
      key: x1
      node: n3
    - at: 1.958644694s
      thread: 1
      f: read
      value: null
      key: x0
      node: n2
    - at: 1.963805462s
      thread: 1
      f: read
      value: null
      key: x2
      node: n2
    - at: 1.985442946s
      thread: 1
      f: write
      value: 33
      key: x1
      node: n2
    - at: 1.989727757s
      thread: 0
      f: read
      value: null
      key: x2
      node: n1
    - at: 1.996053802s
      thread: 2
      f: write
      value: 34
      key: x0
      node: n3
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
    - at: 1.850083923s
      kind: network/heal
      grudge:
        n1:
          - n2
          - n3
        n2:
          - n1
        n3:
          - n1
world: sim
semantics: 9
