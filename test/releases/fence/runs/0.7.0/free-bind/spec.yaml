# formatVersion: 1
system: ./free-bind.test.mjs
workload: free bind
seed: 1
timeLimit: 1h
world: auto
semantics: 9
traced:
  - perl
