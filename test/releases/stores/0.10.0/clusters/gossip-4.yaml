# formatVersion: 1
# An acknowledged update must reach every replica. Process 0's write("x22", 11) at n1 (1.364 s to
# 1.367 s) was acknowledged, but the final read returned no value on n3 and n2: see process 1's
# read("x22") = null at n2 (124.219 s to 124.221 s).
anomalies:
  - missing
  - unconverged
system: ./gossip.mjs
bugs: []
systemParameters:
  repair: false
workload: register
workloadParameters:
  keys: 12
  reads: 2
  writes: 1
  cas: 1
  deletes: 0.25
nemeses:
  - { name: partition, parameters: { kinds: [ halves, random-halves, one, leader, bridge, ring, one-way, flapping ], interval: 300ms, duration: 1s, spread: 1, mode: drop, flap: 300ms } }
nodes: 3
concurrency: 3
rate: 30
timeLimit: 2s
recovery: 1s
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
recorded:
  failed: 2
  runs: 2
  cost: 2.1s
  recipe: {}
  served: 58
  faults:
    - { at: 0.458165727s, kind: network/cut, grudge: { n1: [ n2, n3 ], n2: [ n1 ], n3: [ n1 ] }, mode: drop }
    - { at: 1.371329707s, kind: network/heal, grudge: { n1: [ n2, n3 ], n2: [ n1 ], n3: [ n1 ] } }
    - { at: 1.77070988s, kind: network/cut, grudge: { n2: [ n1, n3 ], n1: [ n2 ], n3: [ n2 ] }, mode: drop }
