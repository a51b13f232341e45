# formatVersion: 1
system: ./ticks.test.mjs
workload: ticks
seed: 1
timeLimit: 1h
world: auto
semantics: 5
traced:
  - ./ticks
