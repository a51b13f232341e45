# formatVersion: 1
system: ./seaweedfs-vacuum.test.mjs
workload: uploads during a vacuum survive write errors
seed: 3/1
timeLimit: 1h
world: auto
semantics: 7
traced:
  - weed
script:
  steady: true
  until: 18.464s
  faults:
    - at: 17.46389221s
      kind: disk/eio
      node: volume
      probability: 0.04
      on: before-sync
anomalies:
  - failed
