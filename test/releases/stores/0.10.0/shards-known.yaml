# Findings that do not fail a test or a campaign with `--known`. Give each a reason or a link, and delete it once it is fixed.
findings:
  - id: 4a83b343
    subject: shards.mjs (bug=no-restore)
    finding: lost in shards.mjs (bug=no-restore); an acknowledged write was lost; after move (maintenance) (reduction unfinished)
    needs: delay
    reason: not triaged yet
    tests: [shards.mjs]
