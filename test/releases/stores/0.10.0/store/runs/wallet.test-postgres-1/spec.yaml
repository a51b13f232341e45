# formatVersion: 1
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
  with: 2
  names:
    - POST /purchases
    - POST /purchases
  kind: hold
  order: AB
  at: "api → db: update spent set value = ?"
  call: 1
  settle: 2s
