# formatVersion: 1
system: ./typescript.test.mjs
workload: module format
seed: 1
timeLimit: 1h
world: auto
semantics: 7
traced: []
