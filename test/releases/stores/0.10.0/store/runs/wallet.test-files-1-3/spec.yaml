# formatVersion: 1
system: ./wallet.test.mjs
workload: files
seed: 1
timeLimit: 1h
world: auto
semantics: 12
trial:
  operation: 2
  with: 1
  names:
    - POST /purchases
    - GET /wallet
  kind: hold
  order: AB
  at: "api → disk: rename #.tmp to items"
  call: 1
  settle: 2s
traced: []
