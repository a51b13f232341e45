# formatVersion: 1
system: ./details.test.mjs
workload: details
seed: 1
timeLimit: 1h
world: auto
semantics: 7
traced: []
