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
  operation: 4
  with: 4
  names:
    - POST /parse/installations
    - POST /parse/installations
  kind: hold
  order: AB
  at: "parse → db: CREATE TABLE IF NOT EXISTS _Installation (objectId text,PRIMARY KEY (objectId),createdAt timestamp with time zone,updatedAt timestamp with time zone,installationId text,deviceToken text,channels jsonb,deviceType text,pushType text,GCMSenderId text,timeZone text,localeIdentifier text,badge double pre"
  call: 1
  settle: 2s
