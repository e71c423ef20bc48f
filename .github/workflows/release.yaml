# A tag that hack/tools/cmd/release made is checked and published. RELEASING.md has
# the whole way; a run that failed can be repeated as long as it made no release.
name: Release
on:
  push:
    tags: ["modules/*/v*", "charts/distort/v*"]
permissions: {}
concurrency:
  group: release-${{ github.ref }}
jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: read
      actions: read # the runs of CI
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@4b73464bb391d4059bd26b0524d20df3927bd417 # v6.3.0
        with:
          go-version-file: .github/go-version
          cache: false
      - name: CI has passed for this commit
        run: |
          commit=$(git rev-parse HEAD)
          passed=$(gh run list --workflow ci.yaml --commit "$commit" --status success --json event --jq 'map(select(.event != "pull_request")) | length')
          [ "$passed" -gt 0 ] || { echo "CI has not passed for $commit: push it to main or release-X.Y, or start CI by hand, and run this workflow again" >&2; exit 1; }
        env:
          GH_TOKEN: ${{ github.token }}
      - run: make release-verify TAG="$GITHUB_REF_NAME"
      - run: make standalone
  publish:
    needs: check
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    permissions:
      contents: write # the release
      packages: write # images and chart
      id-token: write # their signatures
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@4b73464bb391d4059bd26b0524d20df3927bd417 # v6.3.0
        with:
          go-version-file: .github/go-version
          cache: false
      - run: sudo apt-get update && sudo apt-get install --yes debian-archive-keyring
      - run: echo "$GITHUB_TOKEN" | docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
        env:
          GITHUB_TOKEN: ${{ github.token }}
      - run: make release-publish TAG="$GITHUB_REF_NAME"
      - run: |
          shopt -s nullglob
          gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file dist/notes.md \
            --latest=${{ startsWith(github.ref_name, 'charts/') }} dist/files/*
        env:
          GITHUB_TOKEN: ${{ github.token }}
