# formatVersion: 1
system: ./redis-waitaof.test.mjs
workload: confirmed writes survive a failed fsync
seed: 3
timeLimit: 1h
world: auto
semantics: 5
traced:
  - redis-server
script:
  steady: true
  until: 3.056s
  faults:
    - at: 2.955551796s
      kind: disk/eio
      node: db
      probability: 0.5
      on: before-sync
anomalies:
  - lost
