# formatVersion: 1
system: parse-server.test.mjs
workload: editors publish and tag a post
seed: 1
timeLimit: 1h
world: auto
semantics: 8
traced:
  - postgres
variables:
  "*": null
trial:
  operation: 3
  names:
    - POST /parse/roles
  kind: failed-call
  order: A
  at: 'parse → db: INSERT INTO "_Join:users:_Role" (relatedId,owningId) VALUES (?)'
  call: 1
  settle: 2s
