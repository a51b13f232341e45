# formatVersion: 1
# A counter must equal the sum of its adds. Process 0's final read at n1 (124.155 s to 124.157 s)
# returned 64. But the acknowledged adds sum to 75.
anomalies:
  - wrong-sum
  - unconverged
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
  - { name: kill, parameters: { targets: [ one, leader, minority, majority, all ], interval: 300ms, duration: 1s, spread: 1, restart: true } }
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
recorded:
  failed: 2
  runs: 2
  cost: 1.7s
  recipe: {}
  served: 38
  afterRestart:
    - [ "n*: response" ]
  faults:
    - { at: 0.450907971s, kind: process/kill, node: n1 }
    - { at: 0.450907971s, kind: process/kill, node: n3 }
    - { at: 1.628579787s, kind: process/start, node: n1 }
    - { at: 1.628579787s, kind: process/start, node: n3 }
    - { at: 1.88147883s, kind: process/kill, node: n2 }
    - { at: 1.88147883s, kind: process/kill, node: n1 }
    - { at: 1.88147883s, kind: process/kill, node: n3 }
