# formatVersion: 1
system: ./nats.test.mjs
workload: a stream survives kills during updates
seed: 3/11
timeLimit: 1h
world: auto
semantics: 13
traced:
  - nats-server
script:
  steady: true
  until: 2.465s
  faults:
    - at: 2.230891928s
      kind: process/kill
      node: nats
      on: after-sync
      within: 2s
    - at: 2.299023396s
      kind: process/start
      node: nats
    - at: 2.463007412s
      kind: process/kill
      node: nats
      on: after-sync
      within: 2s
anomalies:
  - failed
recorded:
  recipe: {}
  errors:
    - "failed AssertionError: # messages were acknowledged; stored: stream not found at scenario.mjs:# "
