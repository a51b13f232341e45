# formatVersion: 1
system: ./template.test.mjs
workload: template
seed: 1
timeLimit: 1h
world: auto
semantics: 2
traced:
  - "client: /opt/antithesis/test/v1/main/anytime_serve"
  - "client: /opt/antithesis/test/v1/main/eventually_exists"
  - "client: /probe"
  - template.yaml
images:
  momus-test-probe:1: sha256:08998843b4a0fc49c7196fda6000fe68ff03a76fd794b88526a0cf513ea81bf3
variables:
  COMPOSE_PROJECT_NAME: null
  COMPOSE_PROFILES: null
