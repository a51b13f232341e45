# formatVersion: 1
system: ./traced.test.mjs
workload: cluster
seed: 1
timeLimit: 1h
world: auto
semantics: 12
traced: []
