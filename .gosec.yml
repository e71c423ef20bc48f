# gosec, as golangci-lint runs it for `make verify`, on the code that is shipped.
version: "2"
run:
  timeout: 20m
  tests: false
linters:
  default: none
  enable: [gosec]
  settings:
    gosec:
      excludes:
        - G103 # ioctl and keyctl take pointers
        - G115 # sizes and device numbers change their type at every call of the kernel and of SPDK
        - G304 # opening devices and files of sysfs by computed paths is what the programs are for
  exclusions:
    generated: lax
    rules:
      # Fakes and other helpers of tests.
      - path: (test|fake|fencemodel|realspdk)/
        linters: [gosec]
      # The only places that start programs, none through a shell.
      - {text: G204, path: '(/command/|spdk/supervisor/|nfsd/(records|tracker)\.go|dashboard/browser\.go)'}
      # The names of a kernel option and of an error, and the word that replaces a secret.
      - {text: G101, path: '(initiator/secrets|errortext/errortext|redact/redact)\.go'}
      - {text: G104, source: '\.Close\(\)'}
      # udev's rules are for everybody to read, and the epoch is no secret.
      - {text: G302, path: host/durable/}
      - {text: G306, path: node/host/udev/}
      # NFS clients must pass the directories above an export, and cgroups are for everybody to read.
      - {text: G301, path: 'nfsd/(nfsd|cgroup)\.go'}
      # The only computed part of a control file's path is a cgroup or a client that the kernel has named.
      - {text: G703, path: 'nfsd/(nfsd|cgroup)\.go'}
      # The jitter of a poll.
      - {text: G404, path: initiator/poll\.go}
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
