# formatVersion: 1
system: ./messages.test.mjs
workload: stuck
seed: 1
timeLimit: 1h
world: auto
semantics: 5
traced: []
