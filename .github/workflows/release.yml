# Attaches the built package to the release of a tag such as v1.2.3, so that users can install it without a build.
name: release

on:
  push:
    tags: ['v*']

permissions:
  contents: write

jobs:
  tarball:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - name: Check that the tag names the version in package.json
        run: test "$GITHUB_REF_NAME" = "v$(node lib/bin.mjs --version)"
      - name: Check that `npm test -- full` has ended on this source
        run: |
          tested=$(node -p 'require("./spec/last-runs.json").commit')
          git diff --stat --exit-code "$tested" HEAD -- . ':!spec/last-runs.json' ':!spec/full-pass.ndjson' ':!docs/reference/support.md' ':!docs/measurements.md'
      - run: npm test -- package
      - name: Pack without the scripts, which only work in a clone
        run: npm pkg delete scripts && npm pack
      - name: Attach the tarball
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          if gh release view "$GITHUB_REF_NAME"; then
            gh release upload "$GITHUB_REF_NAME" ts-play-*.tgz
          else
            gh release create "$GITHUB_REF_NAME" ts-play-*.tgz --verify-tag --notes 'See CHANGELOG.md for the changes and the upgrade steps.'
          fi
