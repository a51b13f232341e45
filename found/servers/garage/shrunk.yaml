# formatVersion: 1
system: ./garage.test.mjs
workload: uploads survive a full data disk
seed: 3
timeLimit: 1h
world: auto
semantics: 13
traced:
  - garage
script:
  steady: true
  until: 3.013s
  faults:
    - at: 2.012372209s
      kind: disk/enospc
      node: db
      on: before-sync
anomalies:
  - lost
recorded:
  recipe: {}
