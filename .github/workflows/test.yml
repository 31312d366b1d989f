# The tests of the ci tier that need no hosts. `.ci/run` also runs the shipped playbooks in the lab.
name: test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

jobs:
  without-hosts:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: node:26-bookworm
      # The specs use Debian's packages, create namespaces, and rely on an init process to reap orphans.
      options: --privileged --init
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$PWD"
      - run: npm test -- checks specs
        env:
          TS_PLAY_TEST_TIER: ci
