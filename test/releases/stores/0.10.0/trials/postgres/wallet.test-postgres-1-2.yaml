# formatVersion: 1
# After an interruption, POST /purchases is neither done nor undone: api's call "update items set
# value = $1" to db failed. Clients can see the difference.
anomalies:
  - half-done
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
  names:
    - POST /purchases
  kind: failed-call
  order: A
  at: "api → db: update items set value = ?"
  call: 1
  settle: 2s
recorded:
  faults: []
