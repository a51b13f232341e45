# formatVersion: 1
system: ./interop.test.mjs
workload: interop
seed: 1
timeLimit: 1h
world: auto
semantics: 9
traced: []
