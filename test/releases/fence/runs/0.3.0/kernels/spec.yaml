# formatVersion: 1
system: ./functions.test.mjs
workload: kernels
seed: 1
timeLimit: 1h
world: virtual
semantics: 5
