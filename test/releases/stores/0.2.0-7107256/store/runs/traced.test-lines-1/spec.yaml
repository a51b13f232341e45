# formatVersion: 1
system: ./traced.test.mjs
workload: lines
seed: 1
timeLimit: 1h
world: sim
traced:
  - ./append
