# formatVersion: 1
system: ./nomad.test.mjs
workload: a new server starts after a power loss
seed: 1
timeLimit: 1h
world: auto
semantics: 8
traced:
  - nomad
script:
  steady: true
  until: 2.948s
  faults:
    - at: 2.946938216s
      kind: disk/lose-unsynced
      node: nomad
      fate: lost
anomalies:
  - failed
