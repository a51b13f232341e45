# formatVersion: 1
system: ./shards.mjs
bugs: []
systemParameters:
  bug: no-restore
workload: set
workloadParameters:
  reads: 0.3
  latencies: false
nemeses:
  - name: maintenance
    parameters:
      kinds:
        - procedure
      operations: ""
      procedures: move
      version: ""
      interval: 1.827s
      duration: 1s
      spread: 1
nodes: 3
concurrency: 9
rate: 10
timeLimit: 2.5s
recovery: "0"
settle: "0"
timeout: 1s
failover: 1s
seed: 3
model:
  network: fair-loss
  nodes: crash-recovery
  timing: asynchronous
beyondModel: false
failFast: false
script:
  operations:
    - at: 0.138395984s
      thread: 8
      f: add
      value: 1
      node: router1
    - at: 0.16370357s
      thread: 2
      f: add
      value: 2
      node: router1
    - at: 0.299734754s
      thread: 0
      f: add
      value: 3
      node: router1
    - at: 0.305056436s
      thread: 3
      f: read
      value: null
      node: router1
    - at: 0.462112475s
      thread: 0
      f: add
      value: 4
      node: router1
    - at: 0.509987729s
      thread: 6
      f: add
      value: 5
      node: router1
    - at: 0.537614904s
      thread: 4
      f: add
      value: 6
      node: router1
    - at: 0.722215373s
      thread: 0
      f: read
      value: null
      node: router1
    - at: 0.803691536s
      thread: 4
      f: read
      value: null
      node: router1
    - at: 0.934500306s
      thread: 4
      f: add
      value: 7
      node: router1
    - at: 1.121896365s
      thread: 1
      f: add
      value: 8
      node: router1
    - at: 1.128541081s
      thread: 6
      f: read
      value: null
      node: router1
    - at: 1.142017843s
      thread: 7
      f: add
      value: 9
      node: router1
    - at: 1.149658775s
      thread: 6
      f: read
      value: null
      node: router1
    - at: 1.324553042s
      thread: 8
      f: add
      value: 10
      node: router1
    - at: 1.360693445s
      thread: 4
      f: add
      value: 11
      node: router1
    - at: 1.370878779s
      thread: 8
      f: read
      value: null
      node: router1
    - at: 1.558520281s
      thread: 2
      f: add
      value: 12
      node: router1
    - at: 1.640909008s
      thread: 5
      f: add
      value: 13
      node: router1
    - at: 1.689371441s
      thread: 6
      f: add
      value: 14
      node: router1
    - at: 1.807819606s
      thread: 5
      f: add
      value: 15
      node: router1
    - at: 1.972269477s
      thread: 3
      f: read
      value: null
      node: router1
    - at: 1.991430578s
      thread: 0
      f: add
      value: 16
      node: router1
    - at: 2.183171086s
      thread: 0
      f: read
      value: null
      node: router1
    - at: 2.306214137s
      thread: 4
      f: add
      value: 17
      node: router1
    - at: 2.314892079s
      thread: 0
      f: add
      value: 18
      node: router1
    - at: 2.330062011s
      thread: 5
      f: read
      value: null
      node: router1
    - at: 2.346399247s
      thread: 8
      f: add
      value: 19
      node: router1
    - at: 2.388028717s
      thread: 2
      f: read
      value: null
      node: router1
    - at: 2.560605769s
      thread: 3
      f: add
      value: 20
      node: router1
    - at: 2.568839261s
      thread: 2
      f: add
      value: 21
      node: router1
  faults:
    - at: 1.561432167s
      kind: maintenance/procedure
      node: shard2-1
      operation: move
world: virtual
semantics: 12
cores: 2
