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
  operation: 1
  names:
    - POST /parse/schemas/Post
  kind: lost-response
  order: A
  at: "parse → db: commit"
  call: 1
  settle: 2s
