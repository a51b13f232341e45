# formatVersion: 1
system: redmine.test.mjs
workload: a project gets a member, issues and a version
seed: 1
timeLimit: 1h
world: auto
semantics: 8
traced:
  - postgres
  - psql
  - puma
trial:
  operation: 1
  with: 1
  names:
    - POST /users.json
    - POST /users.json
  kind: hold
  order: AB
  at: "redmine → db: INSERT INTO email_addresses (user_id, address, is_default, created_on, updated_on) VALUES (?) RETURNING id"
  call: 1
  settle: 2s
