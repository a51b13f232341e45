# formatVersion: 1
system: ./nomad.test.mjs
workload: a new server starts after a power loss
seed: 1
timeLimit: 1h
world: auto
semantics: 5
traced:
  - nomad
script:
  steady: true
  until: 3.758s
  faults:
    - at: 3.756454971s
      kind: disk/lose-unsynced
      node: nomad
      fate: lost
anomalies:
  - failed
