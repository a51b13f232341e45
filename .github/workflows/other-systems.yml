# The simulator and the store on macOS and Windows, and the tracer on a real arm64 processor. The first two have no Linux containers: .ci/run tests those on Linux.
name: macOS, Windows and arm64

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  arm64:
    runs-on: ubuntu-24.04-arm
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - name: Install and build
        run: node scripts/setup.mjs
      - name: Programs in virtual time
        run: npx vitest run test/worlds/traced/ test/search/campaign/golden.test.ts
      - name: Skewed clocks
        run: sudo env "PATH=$PATH" npx vitest run test/worlds/local/clock

  simulator:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    defaults:
      run:
        shell: bash
    env:
      MOMUS_CONTAINER: never
      NO_COLOR: '1'
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - name: Install and build
        run: node scripts/setup.mjs
      - name: The same fingerprints as on Linux, and the rules for paths
        run: >-
          npx vitest run test/search/campaign/golden.test.ts test/core/generator test/core/controller test/store/other-systems.test.ts
          test/cli/container/other-systems.test.ts test/cli/container/projects.test.ts
      - name: Unmodified programs
        if: runner.os == 'macOS'
        run: npx vitest run test/worlds/hosts/functions-on-hosts.test.ts
      - name: The package, in a folder with a space and an accent
        run: |
          tarball=$PWD/$(npm pack --silent --ignore-scripts | tail -n 1)
          mkdir "$RUNNER_TEMP/café project"
          cp "$tarball" "$RUNNER_TEMP/café project/momus.tgz"
          cd "$RUNNER_TEMP/café project"
          echo '{}' >package.json
          npm install --no-audit --no-fund ./momus.tgz
          finds() { local code=0; npx momus "$@" || code=$?; [ "$code" -eq 1 ]; }
          finds test raft --bug stale-leader-read --seed 1
          finds replay raft-stale-leader-read-1
          finds check - <.momus/runs/raft-stale-leader-read-1/history.jsonl
          # Seeds that differ in letter case only are two runs, in two folders.
          npx momus test raft --time-limit 10s --seed case
          npx momus test raft --time-limit 10s --seed CASE
          [ "$(find .momus/runs -maxdepth 1 -iname 'raft-case*' | wc -l)" -eq 2 ]
          # A campaign takes its lock, and leaves none.
          printf 'systems: [raft]\nseeds: 1..5\n' >nightly.yaml
          npx momus campaign nightly.yaml
          [ ! -e .momus/campaigns/nightly/lock ]
          # A system in a file of the user's is imported by its path.
          npx momus init algorithm --dir first
          finds test ./first/register.mjs --nemesis partition --seed 1
