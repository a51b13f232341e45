# formatVersion: 1
system: ./wallet.test.mjs
workload: redis
seed: 1
timeLimit: 1h
world: auto
semantics: 12
traced:
  - redis
trial:
  operation: 2
  names:
    - POST /purchases
  kind: failed-call
  order: A
  at: "api → db: SET items"
  call: 1
  settle: 2s
