# One configuration for every module's train. MODULE names the module that is
# released (nvmeof, manager, agent, csi) at its version of versions.yaml; api has no
# program, its release is its tag. hack/publish runs goreleaser with it, under a local
# tag vX.Y.Z, as goreleaser reads no prefixed one. `make release-rehearsal` tries all
# trains; `make verify` compares this file with the programs and images that there are.
version: 2
project_name: distort

# Siblings come by their versions from the module proxy, as for every user:
# `go version -m` names no (devel). The hook checks that before an image is pushed.
builds:
  - id: nvmeofctl
    dir: modules/nvmeof
    main: ./cmd/nvmeofctl
    binary: nvmeofctl
    env: [CGO_ENABLED=0, GOWORK=off]
    flags: [-trimpath]
    ldflags: [-s -w]
    mod_timestamp: "{{ .CommitTimestamp }}"
    goos: [linux]
    goarch: [amd64, arm64]
    hooks: {post: [{cmd: 'hack/released "{{ .Path }}"', output: true}]}
    skip: '{{ ne .Env.MODULE "nvmeof" }}'
  - id: distort-manager
    dir: modules/manager
    main: ./cmd/distort-manager
    binary: distort-manager
    env: [CGO_ENABLED=0, GOWORK=off]
    flags: [-trimpath]
    ldflags: [-s -w]
    mod_timestamp: "{{ .CommitTimestamp }}"
    goos: [linux]
    goarch: [amd64, arm64]
    hooks: {post: [{cmd: 'hack/released "{{ .Path }}"', output: true}]}
    skip: '{{ ne .Env.MODULE "manager" }}'
  - id: kubectl-distort
    dir: modules/manager
    main: ./cmd/kubectl-distort
    binary: kubectl-distort
    env: [CGO_ENABLED=0, GOWORK=off]
    flags: [-trimpath]
    ldflags: [-s -w]
    mod_timestamp: "{{ .CommitTimestamp }}"
    goos: [linux, darwin, windows]
    goarch: [amd64, arm64]
    hooks: {post: [{cmd: 'hack/released "{{ .Path }}"', output: true}]}
    skip: '{{ ne .Env.MODULE "manager" }}'
  - id: distort-agent
    dir: modules/agent
    main: ./cmd/distort-agent
    binary: distort-agent
    env: [CGO_ENABLED=0, GOWORK=off]
    flags: [-trimpath]
    ldflags: [-s -w]
    mod_timestamp: "{{ .CommitTimestamp }}"
    goos: [linux]
    goarch: [amd64, arm64]
    hooks: {post: [{cmd: 'hack/released "{{ .Path }}"', output: true}]}
    skip: '{{ ne .Env.MODULE "agent" }}'
  - id: distort-csi
    dir: modules/csi
    main: ./cmd/distort-csi
    binary: distort-csi
    env: [CGO_ENABLED=0, GOWORK=off]
    flags: [-trimpath]
    ldflags: [-s -w]
    mod_timestamp: "{{ .CommitTimestamp }}"
    goos: [linux]
    goarch: [amd64, arm64]
    hooks: {post: [{cmd: 'hack/released "{{ .Path }}"', output: true}]}
    skip: '{{ ne .Env.MODULE "csi" }}'

# Each image goes to $KO_DOCKER_REPO, under the name of its program. It takes its user
# and PATH from its base. base_image takes no template, so hack/publish replaces the
# placeholder. Without tags, ko would push `latest`. hack/sbom attaches the SBOMs,
# because ko's would lack the Debian packages.
kos:
  - id: distort-manager
    build: distort-manager
    base_image: BASE_IMAGE
    base_import_paths: true
    platforms: [linux/amd64, linux/arm64]
    tags: ["{{ .Tag }}"]
    sbom: none
    disable: '{{ ne .Env.MODULE "manager" }}'
  - id: distort-agent
    build: distort-agent
    base_image: BASE_IMAGE
    base_import_paths: true
    platforms: [linux/amd64, linux/arm64]
    tags: ["{{ .Tag }}"]
    sbom: none
    disable: '{{ ne .Env.MODULE "agent" }}'
  - id: distort-csi
    build: distort-csi
    base_image: BASE_IMAGE
    base_import_paths: true
    platforms: [linux/amd64, linux/arm64]
    tags: ["{{ .Tag }}"]
    sbom: none
    disable: '{{ ne .Env.MODULE "csi" }}'

archives:
  - formats: [tar.gz]
    allow_different_binary_count: true # macOS and Windows get only the plugin
    name_template: "{{ .Env.MODULE }}_{{ .Version }}_{{ .Os }}_{{ .Arch }}"
    builds_info: {mtime: "{{ .CommitDate }}"}
    files:
      - LICENSE
      - src: "modules/{{ .Env.MODULE }}/CHANGELOG.md"
        strip_parent: true
# hack/publish sums all files of a release.
checksum:
  disable: true
# Needs syft in the PATH.
sboms:
  - artifacts: archive
snapshot:
  version_template: "{{ .Version }}"
changelog:
  disable: true
release:
  disable: true
