# formatVersion: 1
system: ./traced.test.mjs
workload: lines
seed: 2
timeLimit: 1h
world: virtual
semantics: 12
variables:
  LINES_LABEL: null
