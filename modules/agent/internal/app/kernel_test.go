package app

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/distort-io/distort/modules/nvmeof/kernel"
	"github.com/distort-io/distort/modules/nvmeof/nvmeoftest"
)

// noSerial is a target that takes no serial number of ours.
type noSerial struct{ kernel.FS }

func (n noSerial) WriteFile(path string, data []byte) error {
	if strings.HasSuffix(path, "/attr_serial") {
		return syscall.EINVAL
	}
	return n.FS.WriteFile(path, data)
}

func TestAKernelThatCannotExportIsNamedAtTheStart(t *testing.T) {
	for name, c := range map[string]struct {
		release string
		refuses bool
		want    string
	}{
		"new":              {"6.12.95+deb12-amd64", false, ""},
		"old, backported":  {"4.18.0-553.el8_10.x86_64", false, ""},
		"old, and refuses": {"5.10.0-32-amd64", true, "needs Linux 5.14 or later, and the target of Linux 5.10.0-32-amd64"},
	} {
		proc, k := t.TempDir(), nvmeoftest.NewKernel()
		file := filepath.Join(proc, "sys", "kernel", "osrelease")
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(c.release+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		var fs kernel.FS = k
		if c.refuses {
			fs = noSerial{k}
		}
		err := checkKernel(t.Context(), Options{ProcfsRoot: proc}, kernel.New(fs))
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
		if left, err := k.ReadDir("subsystems"); err != nil || len(left) > 0 {
			t.Errorf("%s: subsystems %v are left: %v", name, left, err)
		}
	}
}
