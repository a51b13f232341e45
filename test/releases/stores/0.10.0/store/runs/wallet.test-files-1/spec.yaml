# formatVersion: 1
system: ./wallet.test.mjs
workload: files
seed: 1
timeLimit: 1h
world: auto
semantics: 12
trial:
  operation: 2
  with: 2
  names:
    - POST /purchases
    - POST /purchases
  kind: hold
  order: AB
  at: "api → disk: rename #.tmp to spent"
  call: 1
  settle: 2s
traced: []
