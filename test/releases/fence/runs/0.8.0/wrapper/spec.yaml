# formatVersion: 1
system: ./wrapper.test.mjs
workload: wrapper
seed: 1
timeLimit: 1h
world: auto
semantics: 10
traced:
  - "[shell]"
