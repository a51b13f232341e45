name: Linux

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '0 3 * * *'

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ github.event_name == 'schedule' && 120 || 40 }}
    # The tests install Debian's packages, and create network namespaces and FUSE mounts.
    container:
      image: node:26-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v3
      - run: git config --global --add safe.directory '*'
      - run: .ci/run --shard=${{ matrix.shard }}/${{ strategy.job-total }} ${{ github.event_name == 'schedule' && '--nightly' || '' }}
