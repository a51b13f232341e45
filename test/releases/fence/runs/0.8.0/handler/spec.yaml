# formatVersion: 1
system: ./handler.test.mjs
workload: handler
seed: 1
timeLimit: 1h
world: auto
semantics: 10
traced:
  - ./handler
