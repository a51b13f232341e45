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
  operation: 4
  with: 4
  names:
    - POST /api/auth/organization/invite-member
    - POST /api/auth/organization/invite-member
  kind: hold
  order: AB
  at: "auth → db: insert into invitation (organizationId, email, role, status, expiresAt, createdAt, inviterId, id) values (?) returning *"
  call: 1
  settle: 2s
