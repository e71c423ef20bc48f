package preflight

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestDockerEngine(t *testing.T) {
	for name, c := range map[string]struct{ client, says string }{
		"no client":            {"", "apt-get install docker.io"},
		"no engine":            {"echo 'Cannot connect' >&2; exit 1", "no Docker engine answers (Cannot connect)"},
		"no engine, exit zero": {"echo ' '", "no Docker engine answers"},
		"in a virtual machine": {"echo 6.1-linuxkit /var/lib/docker", "runs on kernel 6.1-linuxkit"},
		"on this machine":      {`read -r own </proc/sys/kernel/osrelease; echo "$own /var/lib/docker"`, ""},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			t.Setenv("PATH", dir)
			if c.client != "" {
				if err := os.WriteFile(filepath.Join(dir, "docker"), []byte("#!/bin/sh\n"+c.client+"\n"), 0o755); err != nil {
					t.Fatal(err)
				}
			}
			if err := Docker(t.Context()); (err == nil) != (c.says == "") || err != nil && !strings.Contains(err.Error(), c.says) {
				t.Errorf("got %v, want an error with %q", err, c.says)
			}
		})
	}
}
