# Findings that do not fail a test or a campaign with `--known`. Give each a reason or a link, and delete it once it is fixed.
findings:
  - id: ecafb630
    subject: shards.mjs (bug=no-restore)
    finding: lost in shards.mjs (bug=no-restore); an acknowledged write was lost; needs move (maintenance)
    reason: not triaged yet
    kinds: [lost]
    tests: [shards.mjs]
