seeds: 1
include: [{ system: ./wallet.test.mjs, workload: postgres }]
