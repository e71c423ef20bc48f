# One configuration for every module's train. MODULE names the module that is
# released (nvmeof, manager, agent, csi) at its version of versions.yaml; api has no
# program, its release is its tag. hack/publish runs goreleaser with it, under a local
# tag vX.Y.Z, as goreleaser reads no prefixed one. It builds archives only: images come
# from hack/tools/cmd/images. `make release-rehearsal` tries all trains; `make verify`
# compares this file with the programs that there are.
version: 2
project_name: distort

# Siblings come by their versions from the module proxy, as for every user:
# `go version -m` names no (devel).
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
    skip: '{{ ne .Env.MODULE "csi" }}'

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
