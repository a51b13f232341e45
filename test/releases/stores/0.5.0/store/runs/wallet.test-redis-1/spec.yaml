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
  with: 2
  kind: hold
  order: AB
  call: 2
  settle: 2s
