# formatVersion: 1
system: ./wallet.test.mjs
workload: postgres
seed: 1
timeLimit: 1h
world: auto
semantics: 7
traced:
  - postgres
trial:
  operation: 2
  with: 2
  kind: hold
  order: AB
  call: 3
  settle: 2s
anomalies:
  - race
recorded:
  failed: 1
  runs: 1
  faults: []
