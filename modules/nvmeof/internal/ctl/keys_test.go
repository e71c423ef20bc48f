package ctl_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/nvmeof/internal/ctl"
)

func TestKeysComeFromFilesAndAreNeverPrinted(t *testing.T) {
	m := newMachine(t)
	file := func(text string) string {
		path := filepath.Join(t.TempDir(), "key")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	a, b, controller := m.mustRun("gen-key"), m.mustRun("gen-key"), m.mustRun("gen-key")
	export := []string{"export", "/dev/sda", "--nqn", nqn, "--host", hostA, "--host", hostB, "--listen", "tcp://10.0.0.1:4420"}
	printed := m.mustRun(append(export, "--key-file", file(a), "--key-file", file("\ufeff"+strings.TrimSpace(b)+"\r\n"), "--ctrl-key-file", file(controller))...)
	for path, want := range map[string]string{hostA + "/dhchap_key": a, hostB + "/dhchap_key": b, hostB + "/dhchap_ctrl_key": controller} {
		if got, err := m.kernel.ReadFile("hosts/" + path); err != nil || string(got) != want {
			t.Errorf("%s is %q, %v; want %q", path, got, err, want)
		}
	}
	printed += m.mustRun("list", "-o", "json")
	for want, args := range map[string][]string{
		"not the secret":    {"--key-file", strings.TrimSpace(a)},
		"CRC-32":            {"--key-file", file(a[:10] + b[10:20] + a[20:])},
		"needs --key-file":  {"--ctrl-key-file", file(a)},
		"3 times":           {"--key-file", file(a), "--key-file", file(a), "--key-file", file(a)},
		"different secrets": {"--key-file", file(a), "--ctrl-key-file", file(a)},
	} {
		code, _, said := m.run(append(export, args...)...)
		if printed += said; code != ctl.ExitUsage || !strings.Contains(said, want) {
			t.Errorf("exit code %d, %s; want %q", code, said, want)
		}
	}
	if strings.Contains(printed, "DHHC-1:00") {
		t.Errorf("a secret was printed: %s", printed)
	}
}
