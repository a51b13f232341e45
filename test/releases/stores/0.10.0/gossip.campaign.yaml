systems: [{ system: ./gossip.mjs, parameters: { repair: false } }]
workloads: ["register:keys=12", set]
nemeses: ["partition:interval=300ms,duration=1s"]
concurrency: 3
rate: 30
timeLimit: 2s
recovery: 1s
settle: 1s
seeds: 4..4
