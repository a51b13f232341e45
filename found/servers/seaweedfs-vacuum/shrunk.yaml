# formatVersion: 1
system: ./seaweedfs-vacuum.test.mjs
workload: uploads during a vacuum survive write errors
seed: 3/2
timeLimit: 1h
world: auto
semantics: 10
traced:
  - weed
script:
  steady: true
  until: 18.464s
  faults:
    - at: 17.463200945s
      kind: disk/eio
      node: volume
      probability: 0.04
      on: before-sync
anomalies:
  - failed
recorded:
  recipe: {}
  errors:
    - 'failed AssertionError: # was stored, but a read returns HTTP # + actual - expected + "" - "" at scenario.mjs:# '
