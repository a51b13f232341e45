# formatVersion: 1
system: gitea.test.mjs
workload: a team works on an issue
seed: 1
timeLimit: 1h
world: auto
semantics: 8
traced:
  - gitea
  - postgres
trial:
  operation: 3
  with: 3
  names:
    - POST /api/v1/orgs/acme/teams
    - POST /api/v1/orgs/acme/teams
  kind: hold
  order: AB
  at: "gitea → db: INSERT INTO team (org_id,lower_name,name,description,authorize,num_repos,num_members,includes_all_repositories,can_create_org_repo) VALUES (?) RETURNING id"
  call: 1
  settle: 2s
