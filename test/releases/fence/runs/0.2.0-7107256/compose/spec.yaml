# formatVersion: 1
system: ./functions.test.mjs
workload: compose
seed: 1
timeLimit: 1h
world: sim
traced:
  - "api: /probe"
  - compose.yaml
images:
  momus-test-probe:1: sha256:d75913d77f042a4506e961379fe24e11db61f2161b4725bd4af9f6e5b9bcfc55
variables:
  COMPOSE_PROFILES: null
  COMPOSE_PROJECT_NAME: null
