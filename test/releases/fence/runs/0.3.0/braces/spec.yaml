# formatVersion: 1
system: ./braces.test.mjs
workload: braces
seed: 1
timeLimit: 1h
world: auto
semantics: 5
traced:
  - "api: /probe"
  - braces.yaml
images:
  momus-test-probe:1: sha256:08998843b4a0fc49c7196fda6000fe68ff03a76fd794b88526a0cf513ea81bf3
variables:
  COMPOSE_PROJECT_NAME: null
  COMPOSE_PROFILES: null
