# formatVersion: 1
system: ./written.test.mjs
workload: no line is lost with the power
systemParameters:
  lines: 3
seed: 1
timeLimit: 1h
world: auto
semantics: 12
traced: []
