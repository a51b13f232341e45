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
  with: 1
  kind: hold
  order: AB
  call: 4
  settle: 2s
