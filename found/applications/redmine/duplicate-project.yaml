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
  operation: 2
  with: 2
  names:
    - POST /projects.json
    - POST /projects.json
  kind: hold
  order: AB
  at: "redmine → db: UPDATE projects SET lft = CASE WHEN lft >= ? THEN lft + ? ELSE lft END, rgt = CASE WHEN rgt >= ? THEN rgt + ? ELSE rgt END WHERE (lft >= ? OR rgt >= ?)"
  call: 1
  settle: 2s
