# What a change must pass is .ci/run, here as on any Debian 12 machine.
name: CI
on:
  pull_request:
  push:
    branches: [main, "release-*", "release/**"] # a tag is published only if this has passed for its commit
  workflow_dispatch: # for a branch with another name
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
jobs:
  run:
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      options: --privileged # the lab makes bridges and virtual machines
    timeout-minutes: 350
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates gcc git libc6-dev make zstd
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          fetch-depth: 0 # versions are compared with the tags
          persist-credentials: false
      - uses: ./.github/actions/set-up
        with:
          cache: ci
      - run: make release-apidiff
      - run: .ci/run --all
      - run: make plugin-cross
