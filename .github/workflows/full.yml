# Runs `npm test -- full` every week. After a complete pass, the artifact has the new spec/last-runs.json and support matrix, for a maintainer to commit.
name: full

on:
  schedule:
    - cron: '17 2 * * 6'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: full

jobs:
  full:
    # The lab needs root and Debian, and the run may exceed the six hours that hosted runners allow.
    # Without such a runner, the job would wait for a day and fail. Register one, and set this repository variable.
    if: github.event_name == 'workflow_dispatch' || vars.HAS_LAB_RUNNER == 'true'
    runs-on: [self-hosted, linux, x64]
    timeout-minutes: 1200
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: npm test -- full afresh
      - run: npm run generate
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v6
        with:
          name: last-runs
          include-hidden-files: true
          path: |
            spec/last-runs.json
            docs/measurements.md
            docs/reference/support.md
            .ts-play/tests/*.log
            .ts-play/tests/*-hosts
