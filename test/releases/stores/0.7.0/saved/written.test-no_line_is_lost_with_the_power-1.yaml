# formatVersion: 1
system: ./written.test.mjs
workload: no line is lost with the power
systemParameters:
  lines: 3
seed: 1
timeLimit: 1h
world: auto
semantics: 9
traced: []
anomalies:
  - every line is there
recorded:
  failed: 86
  runs: 100
  faults:
    - { at: 2.797715651s, kind: process/pause, node: box }
