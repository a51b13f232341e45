# formatVersion: 1
system: ./traced.test.mjs
workload: lines
seed: 1
timeLimit: 1h
world: auto
semantics: 12
traced:
  - ./append
variables:
  LINES_LABEL: null
