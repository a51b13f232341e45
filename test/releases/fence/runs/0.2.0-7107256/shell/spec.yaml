# formatVersion: 1
system: ./functions.test.mjs
workload: shell
seed: 1
timeLimit: 1h
world: sim
