systems: [./written.test.mjs]
seeds: 1..3
