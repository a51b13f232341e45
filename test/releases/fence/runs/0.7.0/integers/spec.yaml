# formatVersion: 1
system: ./integers.test.mjs
workload: integers
seed: 1
timeLimit: 1h
world: auto
semantics: 9
traced: []
