# formatVersion: 1
system: ./loop-delays.test.mjs
workload: loop delays
seed: 1
timeLimit: 1h
world: auto
semantics: 7
traced: []
