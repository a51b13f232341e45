# formatVersion: 1
system: verdaccio.test.mjs
workload: versions are published and tagged
seed: 1
timeLimit: 1h
world: auto
semantics: 8
trial:
  operation: 1
  with: 1
  names:
    - PUT /widget
    - PUT /widget
  kind: hold
  order: AB
  at: "registry → disk: mkdir storage/widget"
  call: 1
  settle: 2s
traced: []
