# formatVersion: 1
system: ./polls.test.mjs
workload: polls
seed: 1
timeLimit: 1h
world: auto
semantics: 10
traced:
  - ./polls
