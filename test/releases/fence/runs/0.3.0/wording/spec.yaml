# formatVersion: 1
system: ./functions.test.mjs
workload: wording
seed: 1
timeLimit: 1h
world: sim
semantics: 5
