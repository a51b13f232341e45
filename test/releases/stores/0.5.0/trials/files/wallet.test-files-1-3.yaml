# formatVersion: 1
system: ./wallet.test.mjs
workload: files
seed: 1
timeLimit: 1h
world: auto
semantics: 7
trial:
  operation: 2
  with: 1
  kind: hold
  order: AB
  call: 6
  settle: 2s
traced: []
anomalies:
  - race
recorded:
  failed: 1
  runs: 1
  faults: []
