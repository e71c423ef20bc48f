# gosec, as golangci-lint runs it for `make verify`, on the code that is shipped.
version: "2"
run:
  timeout: 20m
  tests: false
linters:
  default: none
  enable: [gosec]
  exclusions:
    generated: lax
    rules:
      # Fakes and other helpers of tests.
      - path: (test|fake|fencemodel)/
        linters: [gosec]
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
