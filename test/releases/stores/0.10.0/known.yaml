# Findings that do not fail a test or a campaign with `--known`. Give each a reason or a link, and delete it once it is fixed.
findings:
  - id: 1098e4cf
    subject: raft with stale-leader-read
    finding: stale-read in raft with stale-leader-read; a read returned a value that had been overwritten before the read began; needs partition
    needs: delay
    reason: not triaged yet
  - id: 45f3e137
    subject: written.test.mjs "no line is lost with the power"
    finding: 'every line is there in written.test.mjs "no line is lost with the power"; "every line is there" did not hold at 4.053 s on host test (written.test.mjs:21:3): { read: 0, written: 5 }; needs power loss'
    needs: power loss
    reason: not triaged yet
    tests: [written.test.mjs]
  - id: d3bd2636
    subject: wallet.test.mjs "files"
    finding: race in wallet.test.mjs "files"; two concurrent operations gave a result that neither serial order gives (GET /wallet and POST /purchases); needs no fault
    reason: not triaged yet
    differences:
      - GET /wallet.body.items
    tests: [wallet.test.mjs]
  - id: c1635ce3
    subject: wallet.test.mjs "files"
    finding: race in wallet.test.mjs "files"; two concurrent operations gave a result that neither serial order gives (POST /purchases twice); needs no fault
    reason: not triaged yet
    differences:
      - GET /wallet.body.items
      - GET /wallet.body.spent
      - api.files/items[].content
      - api.files/spent[].content
    tests: [wallet.test.mjs]
  - id: 408301f2
    subject: wallet.test.mjs "files"
    finding: half-done in wallet.test.mjs "files"; an interrupted operation left a state in which it is neither done nor undone (POST /purchases); after disk error (not reduced)
    reason: not triaged yet
    differences:
      - GET /wallet.body.spent
      - api.files/spent[].content
    tests: [wallet.test.mjs]
  - id: d62b91fe
    subject: wallet.test.mjs "postgres"
    finding: race in wallet.test.mjs "postgres"; two concurrent operations gave a result that neither serial order gives (GET /wallet and POST /purchases); needs no fault
    reason: not triaged yet
    differences:
      - GET /wallet.body.items
    tests: [wallet.test.mjs]
  - id: 52a65574
    subject: wallet.test.mjs "postgres"
    finding: race in wallet.test.mjs "postgres"; two concurrent operations gave a result that neither serial order gives (POST /purchases twice); needs no fault
    reason: not triaged yet
    differences:
      - GET /wallet.body.items
      - GET /wallet.body.spent
      - db.items[].value
      - db.spent[].value
    tests: [wallet.test.mjs]
  - id: 3891565f
    subject: wallet.test.mjs "postgres"
    finding: half-done in wallet.test.mjs "postgres"; an interrupted operation left a state in which it is neither done nor undone (POST /purchases, after changing db.spent); needs an interrupted call
    reason: not triaged yet
    differences:
      - GET /wallet.body.items
      - db.items[].value
    tests: [wallet.test.mjs]
  - id: 715e90e8
    subject: wallet.test.mjs "redis"
    finding: race in wallet.test.mjs "redis"; two concurrent operations gave a result that neither serial order gives (POST /purchases twice); needs no fault
    reason: not triaged yet
    differences:
      - GET /wallet.body.items
      - GET /wallet.body.spent
      - db.items[].value
      - db.spent[].value
    tests: [wallet.test.mjs]
  - id: 0c319332
    subject: wallet.test.mjs "redis"
    finding: half-done in wallet.test.mjs "redis"; an interrupted operation left a state in which it is neither done nor undone (POST /purchases, after changing db.spent); needs an interrupted call
    reason: not triaged yet
    differences:
      - GET /wallet.body.items
      - db.items[]
      - db.items[].value
    tests: [wallet.test.mjs]
  - id: bc25215c
    subject: gossip.mjs (repair=false)
    finding: missing in gossip.mjs (repair=false); an acknowledged update did not reach a replica; needs partition
    needs: delay
    reason: not triaged yet
    tests: [gossip.mjs]
  - id: 1979afc9
    subject: primary.mjs (bug=usurper)
    finding: disagreement in primary.mjs (bug=usurper); nodes reported different values for one key of an assertion (primary of term); needs kill
    needs: crash
    reason: not triaged yet
    tests: [primary.mjs]
  - id: 789462f7
    subject: primary.mjs (bug=read-only)
    finding: never-recovered in primary.mjs (bug=read-only); operations that had worked before kept failing, long after all faults had ended (for some operations); needs kill
    needs: crash
    reason: not triaged yet
    tests: [primary.mjs]
