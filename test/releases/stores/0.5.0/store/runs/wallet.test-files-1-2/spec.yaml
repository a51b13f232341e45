# formatVersion: 1
system: ./wallet.test.mjs
workload: files
seed: 1
timeLimit: 1h
world: auto
semantics: 7
trial:
  operation: 2
  kind: failed-call
  order: A
  call: 6
  settle: 120s
traced: []
