# formatVersion: 1
# "every line is there" did not hold at 4.052 s on host test (written.test.mjs:21:3): { read: 0,
# written: 3 }
anomalies:
  - every line is there
system: ./written.test.mjs
workload: no line is lost with the power
systemParameters:
  lines: 3
seed: 1
timeLimit: 1h
world: auto
semantics: 12
traced: []
recorded:
  failed: 3
  runs: 10
  cost: 0.32s
  recipe: {}
  faults:
    - { at: 2.797715651s, kind: process/pause, node: box }
