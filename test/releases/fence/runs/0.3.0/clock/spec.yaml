# formatVersion: 1
system: ./clock.test.mjs
workload: clock
seed: 1
timeLimit: 1h
world: auto
semantics: 5
traced: []
