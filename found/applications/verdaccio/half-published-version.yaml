# formatVersion: 1
system: existing-package.test.mjs
workload: versions of an existing package are published and tagged
seed: 1
timeLimit: 1h
world: auto
semantics: 8
trial:
  operation: 1
  names:
    - PUT /widget
  kind: failed-call
  order: A
  at: "registry → disk: rename storage/widget/package.json.tmp# to storage/widget/package.json"
  call: 1
  settle: 2s
traced: []
