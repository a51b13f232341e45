# formatVersion: 1
system: ./seaweedfs-vacuum.test.mjs
workload: uploads during a vacuum survive write errors
seed: 8/7
timeLimit: 1h
world: auto
semantics: 5
traced:
  - weed
script:
  steady: true
  until: 18.428s
  faults:
    - at: 17.427810293s
      kind: disk/eio
      node: volume
      probability: 0.04
      on: before-sync
anomalies:
  - failed
