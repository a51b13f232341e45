systems:
  - { system: ./primary.mjs, parameters: { bug: usurper } }
  - { system: ./primary.mjs, parameters: { bug: read-only } }
nemeses: ["kill:targets=all,interval=500ms,duration=300ms"]
seeds: 1
