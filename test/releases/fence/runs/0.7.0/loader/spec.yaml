# formatVersion: 1
system: ./loader.test.mjs
workload: loader
seed: 1
timeLimit: 1h
world: auto
semantics: 9
traced:
  - ./loader
