# formatVersion: 1
system: ./seaweedfs-vacuum.test.mjs
workload: uploads during a vacuum survive write errors
seed: 5/4
timeLimit: 1h
world: auto
semantics: 8
traced:
  - weed
script:
  steady: true
  until: 17.621s
  faults:
    - at: 17.520862673s
      kind: disk/eio
      node: volume
      probability: 0.04
      on: response
anomalies:
  - failed
