version: "2"
run:
  timeout: 20m
  tests: true
linters:
  default: none
  enable:
    - copyloopvar
    - depguard
    - errcheck
    - errorlint
    - forbidigo
    - govet
    - ineffassign
    - misspell
    - nilerr
    - nolintlint
    - revive
    - staticcheck
    - unconvert
    - unused
    - wastedassign
  settings:
    misspell:
      ignore-rules: [exportfs]
    depguard:
      rules:
        api:
          files: ["**/modules/api/**/*.go"]
          list-mode: strict
          allow: [$gostd, github.com/distort-io/distort/modules/api, k8s.io/apimachinery, k8s.io/api]
        nvmeof:
          files: ["**/modules/nvmeof/**/*.go"]
          deny:
            - {pkg: k8s.io, desc: "nvmeof is useful without Kubernetes"}
            - {pkg: sigs.k8s.io, desc: "nvmeof is useful without Kubernetes"}
            - {pkg: go.opentelemetry.io/otel/sdk, desc: "callers choose their telemetry"}
            - {pkg: github.com/distort-io/distort/modules/api, desc: "nvmeof imports nothing of ours"}
            - {pkg: github.com/distort-io/distort/modules/manager, desc: "nvmeof imports nothing of ours"}
            - {pkg: github.com/distort-io/distort/modules/agent, desc: "nvmeof imports nothing of ours"}
            - {pkg: github.com/distort-io/distort/modules/csi, desc: "nvmeof imports nothing of ours"}
        manager:
          files: ["**/modules/manager/**/*.go"]
          deny:
            - {pkg: github.com/distort-io/distort/modules/agent, desc: "programs meet in the API only"}
            - {pkg: github.com/distort-io/distort/modules/csi, desc: "programs meet in the API only"}
            - {pkg: github.com/distort-io/distort/modules/nvmeof, desc: "only the agent runs targets"}
            - {pkg: github.com/distort-io/distort/e2e, desc: "published modules import no tests"}
        plugin:
          files: ["**/modules/manager/internal/plugin/**/*.go", "**/modules/manager/internal/diagnose/**/*.go", "!$test"]
          deny:
            - {pkg: github.com/distort-io/distort/modules/manager/internal/controller, desc: "the kubectl plugin runs no controllers"}
        controllers:
          files: ["**/modules/manager/internal/controller/**/*.go", "**/modules/manager/internal/scheduler/**/*.go", "**/modules/manager/internal/diagnose/**/*.go", "!$test"]
          deny:
            - {pkg: github.com/distort-io/distort/modules/manager/internal/plugin, desc: "what both programs need is in diagnose or kube"}
        agent:
          files: ["**/modules/agent/**/*.go"]
          deny:
            - {pkg: github.com/distort-io/distort/modules/manager, desc: "programs meet in the API only"}
            - {pkg: github.com/distort-io/distort/modules/csi, desc: "programs meet in the API only"}
            - {pkg: github.com/distort-io/distort/e2e, desc: "published modules import no tests"}
        csi:
          files: ["**/modules/csi/**/*.go"]
          deny:
            - {pkg: github.com/distort-io/distort/modules/manager, desc: "programs meet in the API only"}
            - {pkg: github.com/distort-io/distort/modules/agent, desc: "programs meet in the API only"}
            - {pkg: github.com/distort-io/distort/modules/nvmeof, desc: "only the agent runs targets"}
            - {pkg: github.com/distort-io/distort/e2e, desc: "published modules import no tests"}
    forbidigo:
      forbid:
        - pattern: ^time\.Sleep$
          msg: "wait for an event, or select on a timer and the context"
        - pattern: ^fmt\.Print(ln|f)?$
          msg: "programs log; commands write to the output they are given"
    revive:
      rules:
        - name: exported
          arguments: [disableStutteringCheck]
        - name: package-comments
        - name: error-naming
        - name: error-return
        - name: context-as-argument
        - name: var-naming
          arguments: [[], [], [{skipPackageNameChecks: true}]]
  exclusions:
    generated: lax
    # Close, Flush, Print* and RemoveAll, whose errors nobody can act on; a Close
    # that matters is joined to the function's error.
    presets: [std-error-handling]
    rules:
      # Sentinels and reasons are documented as "Name: when it is so".
      - text: comment on exported (var|const) .* should be of the form
        linters: [revive]
      - path: _test\.go
        linters: [revive]
      # The first process of a guest waits for devices before anything could tell it.
      - path: e2e/internal/lab/guest/guestinit/
        text: time\.Sleep
        linters: [forbidigo]
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
