# formatVersion: 1
# Running GET /wallet and POST /purchases concurrently gives a result that no serial order gives.
# Clients can see the difference.
anomalies:
  - race
system: ./wallet.test.mjs
workload: postgres
seed: 1
timeLimit: 1h
world: auto
semantics: 12
traced:
  - postgres
trial:
  operation: 2
  with: 1
  names:
    - POST /purchases
    - GET /wallet
  kind: hold
  order: AB
  at: "api → db: update items set value = ?"
  call: 1
  settle: 2s
recorded:
  faults: []
