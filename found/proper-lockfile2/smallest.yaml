# formatVersion: 1
system: ./proper-lockfile2.test.mjs
workload: a lock has one holder
systemParameters:
  workers: 9
  crashes: 3
seed: 16
timeLimit: 1h
world: auto
semantics: 6
script:
  steady: true
  until: 0.001s
  faults: []
traced: []
anomalies:
  - mutual-exclusion
