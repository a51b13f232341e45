# formatVersion: 1
system: ./indexing.test.mjs
workload: indexing
seed: 1
timeLimit: 1h
world: auto
semantics: 8
trial:
  operation: 1
  with: 1
  names:
    - POST /count
    - POST /count
  kind: hold
  order: AB
  at: "api → index: PUT /count"
  call: 2
  settle: 2s
traced: []
