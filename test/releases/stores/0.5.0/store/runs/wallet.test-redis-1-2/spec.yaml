# formatVersion: 1
system: ./wallet.test.mjs
workload: redis
seed: 1
timeLimit: 1h
world: auto
semantics: 7
traced:
  - redis
trial:
  operation: 2
  kind: failed-call
  order: A
  call: 4
  settle: 120s
