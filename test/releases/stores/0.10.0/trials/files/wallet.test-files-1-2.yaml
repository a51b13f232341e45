# formatVersion: 1
# After an interruption, POST /purchases is neither done nor undone: api's call "rename
# bca6f8f6-5d4e-425b-8bea-5b119448ca42.tmp to items" failed. Clients can see the difference.
anomalies:
  - half-done
system: ./wallet.test.mjs
workload: files
seed: 1
timeLimit: 1h
world: auto
semantics: 12
trial:
  operation: 2
  names:
    - POST /purchases
  kind: failed-call
  order: A
  at: "api → disk: rename #.tmp to items"
  call: 1
  settle: 2s
traced: []
recorded:
  faults: []
