# All suites of both labs for all backends, and the checks that are too long for every change.
name: Nightly
on:
  schedule: [{cron: "17 2 * * *"}]
  workflow_dispatch:
permissions:
  contents: read
jobs:
  run:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {cache: lab, make: e2e-fast}
          - {cache: lab, make: e2e LAB=full}
          - {cache: lab, make: e2e SUITES=upgrade FROM=0.0.1}
          - {cache: lab, make: "e2e SUITES=upgrade,maintenance FROM=0.0.2"}
          - {cache: lab, make: e2e SUITES=upgrade FROM=0.1.0}
          - {cache: lab, make: soak FAULTS=100}
          - {cache: lab, make: soak FAULTS=100 REPLICAS=2}
          - {cache: lab, make: soak FAULTS=40 REPLICAS=3}
          - {cache: lab, make: soak FAULTS=50 REPLICAS=2 POD_FAILOVER=1}
          - {cache: lab, make: walk STEPS=150}
          - {cache: lab, make: demo}
          - {cache: lab, make: "e2e SUITES=volumes,fence,powerloss BACKENDS=partition,lvm-thin KERNEL=6.1"}
          - {cache: lab, make: e2e-fast KERNEL=6.18}
          - {cache: lab, make: e2e-fast KERNEL=newest}
          - {cache: lab, make: soak FAULTS=30 REPLICAS=2 KERNEL=6.18}
          - {cache: lab, make: soak FAULTS=30 REPLICAS=2 KERNEL=newest}
          - {cache: lab, make: "e2e SUITES=volumes,fence,powerloss BACKENDS=partition,lvm-thin KERNEL_ARGS=nvme_core.multipath=N"}
          - {cache: checks, make: verify test-all release-test jaeger-test standalone-test crash-points fence-model}
    name: make ${{ matrix.make }}
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      options: --privileged # the lab makes bridges and virtual machines
    timeout-minutes: 350
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates gcc git libc6-dev make zstd
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          fetch-depth: 0 # upgrade builds the released commits
          persist-credentials: false
      - uses: ./.github/actions/set-up
        with:
          cache: ${{ matrix.cache }}
      - run: make ${{ matrix.make }}
        env:
          # A new seed each night, and the same one when a run is repeated. The soak prints it.
          SEED: ${{ github.run_id }}
