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
  kind: failed-call
  order: A
  call: 4
  settle: 120s
anomalies:
  - half-done
recorded:
  failed: 1
  runs: 1
  faults: []
