# formatVersion: 1
system: ./programs.test.mjs
workload: executable
seed: 1
timeLimit: 1h
world: auto
semantics: 8
traced:
  - ./self
