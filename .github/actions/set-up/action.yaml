name: Set up
description: Go, and the caches of Go, the linter and the lab. Only a run that passes saves them.
inputs:
  cache:
    description: The name of the caches. A run starts from the newest of that name, or else from any.
    required: true
runs:
  using: composite
  steps:
    - uses: actions/setup-go@4b73464bb391d4059bd26b0524d20df3927bd417 # v6.3.0
      with:
        go-version-file: .github/go-version
        cache: false
    # The checkout is another user's than that of the container.
    - run: git config --global --add safe.directory "$PWD"
      shell: bash
    - uses: actions/cache@5a3ec84eff668545956fd18022155c47e93e2684 # v4.2.3
      with:
        path: |
          ~/go/pkg/mod
          ~/.cache/go-build
          ~/.cache/distort/*
          !~/.cache/distort/lab
        key: distort-${{ inputs.cache }}-${{ hashFiles('**/go.sum', 'e2e/internal/lab/prepare/**') }}
        restore-keys: |
          distort-${{ inputs.cache }}-
          distort-
