# formatVersion: 1
system: ./host.test.mjs
workload: host
seed: 1
timeLimit: 1h
world: auto
semantics: 5
traced:
  - ./probe
