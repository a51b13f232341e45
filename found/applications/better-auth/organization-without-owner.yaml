# formatVersion: 1
system: better-auth.test.mjs
workload: an organization is handed over to a new owner
seed: 1
timeLimit: 1h
world: auto
semantics: 8
traced:
  - postgres
trial:
  operation: 3
  names:
    - POST /api/auth/organization/create
  kind: failed-call
  order: A
  at: "auth → db: insert into member (organizationId, userId, role, createdAt, id) values (?) returning *"
  call: 1
  settle: 2s
