# formatVersion: 1
system: ./written.test.mjs
workload: no line is lost with the power
systemParameters:
  lines: 1
seed: 1
timeLimit: 1h
world: auto
semantics: 12
script:
  steady: true
  until: 0.001s
  faults: []
traced: []
anomalies:
  - every line is there
recorded:
  recipe:
    systemParameters:
      lines: 3
