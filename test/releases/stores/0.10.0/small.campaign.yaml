systems: [{ system: raft, bugs: [stale-leader-read] }, abd]
nemeses: ["partition:interval=300ms,duration=1s"]
nodes: 3
concurrency: 4
rate: 60
timeLimit: 2s
recovery: 0
settle: 200ms
seeds: 1..4
