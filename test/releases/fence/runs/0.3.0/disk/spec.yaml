# formatVersion: 1
system: ./disk.test.mjs
workload: disk
seed: 2
timeLimit: 1h
world: auto
semantics: 5
traced: []
