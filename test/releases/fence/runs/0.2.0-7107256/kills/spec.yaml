# formatVersion: 1
system: ./functions.test.mjs
workload: kills
seed: 1
timeLimit: 1h
world: sim
