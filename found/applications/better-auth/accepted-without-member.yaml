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
  operation: 5
  names:
    - POST /api/auth/organization/accept-invitation
  kind: lost-response
  order: A
  at: "auth → db: update invitation set status = ? where (invitation.id = ? and invitation.status = ?) and invitation.id in (select invitation.id from invitation where (invitation.id = ? and invitation.status = ?) limit ?) returning *"
  call: 1
  settle: 2s
