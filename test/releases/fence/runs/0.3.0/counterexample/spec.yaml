# formatVersion: 1
system: ./messages.test.mjs
workload: counterexample
seed: 1
timeLimit: 1h
world: auto
semantics: 5
traced: []
